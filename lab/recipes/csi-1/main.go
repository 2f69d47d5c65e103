// A CSI node plugin for the lab: a volume is a directory of the host, bind-mounted into the pod.
// With --kubelet-registration-path, the program is the sidecar that registers the plugin with the kubelet.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	registration "k8s.io/kubelet/pkg/apis/pluginregistration/v1"
)

var (
	address  = flag.String("csi-address", "/csi/csi.sock", "the plugin's socket")
	node     = flag.String("node-id", "", "the name of this node")
	data     = flag.String("data-dir", "/data", "the directory that holds the volumes")
	endpoint = flag.String("kubelet-registration-path", "", "the plugin's socket, as the kubelet sees it")
	registry = flag.String("plugin-registration-path", "/registration", "the directory that the kubelet watches")
)

type plugin struct {
	csi.UnimplementedIdentityServer
	csi.UnimplementedNodeServer
}

func (plugin) GetPluginInfo(context.Context, *csi.GetPluginInfoRequest) (*csi.GetPluginInfoResponse, error) {
	return &csi.GetPluginInfoResponse{Name: "lab.csi.kuberevive.invalid", VendorVersion: "1"}, nil
}

func (plugin) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	return &csi.NodeGetInfoResponse{NodeId: *node}, nil
}

func (plugin) NodeGetCapabilities(
	context.Context, *csi.NodeGetCapabilitiesRequest,
) (*csi.NodeGetCapabilitiesResponse, error) {
	return &csi.NodeGetCapabilitiesResponse{}, nil
}

func (plugin) NodePublishVolume(
	_ context.Context, request *csi.NodePublishVolumeRequest,
) (*csi.NodePublishVolumeResponse, error) {
	if !filepath.IsLocal(request.VolumeId) || request.Readonly || request.VolumeCapability.GetMount() == nil {
		return nil, status.Error(codes.InvalidArgument, "a volume must be a writable directory below --data-dir")
	}
	return &csi.NodePublishVolumeResponse{}, bind(filepath.Join(*data, request.VolumeId), request.TargetPath)
}

func (plugin) NodeUnpublishVolume(
	_ context.Context, request *csi.NodeUnpublishVolumeRequest,
) (*csi.NodeUnpublishVolumeResponse, error) {
	// After a reboot, the target is no mount point (EINVAL).
	err := syscall.Unmount(request.TargetPath, 0)
	if err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	return &csi.NodeUnpublishVolumeResponse{}, remove(request.TargetPath)
}

// bind mounts source on target only once: a restarted kubelet publishes every volume again.
func bind(source, target string) error {
	var found [2]os.FileInfo
	for index, path := range []string{source, target} {
		err := os.MkdirAll(path, 0o755)
		if err != nil {
			return err
		}
		if found[index], err = os.Stat(path); err != nil {
			return err
		}
	}
	if os.SameFile(found[0], found[1]) {
		return nil
	}
	return syscall.Mount(source, target, "", syscall.MS_BIND, "")
}

func remove(path string) error {
	if err := os.Remove(path); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

type registrar struct {
	registration.UnimplementedRegistrationServer
	driver string
}

func (r registrar) GetInfo(context.Context, *registration.InfoRequest) (*registration.PluginInfo, error) {
	return &registration.PluginInfo{
		Type: registration.CSIPlugin, Name: r.driver, Endpoint: *endpoint, SupportedVersions: []string{"1.0.0"},
	}, nil
}

func (registrar) NotifyRegistrationStatus(
	_ context.Context, result *registration.RegistrationStatus,
) (*registration.RegistrationStatusResponse, error) {
	if !result.PluginRegistered {
		log.Fatalf("the kubelet has not registered the plugin: %s", result.Error)
	}
	return &registration.RegistrationStatusResponse{}, nil
}

// driverName waits until the plugin answers, so a dead plugin is never registered.
func driverName() string {
	connection, err := grpc.NewClient("unix://"+*address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	defer connection.Close()
	log.Printf("waiting for the plugin at %s", *address)
	for {
		info, err := csi.NewIdentityClient(connection).GetPluginInfo(context.Background(), &csi.GetPluginInfoRequest{})
		if err == nil {
			return info.Name
		}
		time.Sleep(time.Second)
		connection.ResetConnectBackoff()
	}
}

func main() {
	flag.Parse()
	server, socket := grpc.NewServer(), *address
	if *endpoint == "" {
		csi.RegisterIdentityServer(server, plugin{})
		csi.RegisterNodeServer(server, plugin{})
	} else {
		driver := driverName()
		socket = filepath.Join(*registry, driver+"-reg.sock")
		registration.RegisterRegistrationServer(server, registrar{driver: driver})
	}
	if err := remove(socket); err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("unix", socket)
	if err != nil {
		log.Fatal(err)
	}
	// Stopping removes the socket, which makes the kubelet forget the driver.
	ended, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ended, server.Stop)
	log.Printf("listening on %s", socket)
	if err := server.Serve(listener); err != nil {
		log.Fatal(err)
	}
}
