// A CSI driver for the lab. A volume is a directory of the storage that all nodes share, and a node can stage it
// only while it is attached there. With --controller, the program provisions and attaches volumes.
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

const driver = "lab.csi.kuberevive.invalid"

var (
	address  = flag.String("csi-address", "/csi/csi.sock", "the plugin's socket")
	node     = flag.String("node-id", "", "the name of this node")
	data     = flag.String("data-dir", "/data", "the shared storage")
	central  = flag.Bool("controller", false, "be the controller")
	endpoint = flag.String("kubelet-registration-path", "", "the plugin's socket, as the kubelet sees it")
	registry = flag.String("plugin-registration-path", "/registration", "the directory that the kubelet watches")
)

func volumePath(handle string) string { return filepath.Join(*data, "volumes", handle) }

// exportPath names the file that exists while the volume is attached to the node.
func exportPath(handle, node string) string { return filepath.Join(*data, "attached", handle+"@"+node) }

type plugin struct {
	csi.UnimplementedIdentityServer
	csi.UnimplementedNodeServer
}

func (plugin) GetPluginInfo(context.Context, *csi.GetPluginInfoRequest) (*csi.GetPluginInfoResponse, error) {
	return &csi.GetPluginInfoResponse{Name: driver, VendorVersion: "1"}, nil
}

func (plugin) NodeGetInfo(context.Context, *csi.NodeGetInfoRequest) (*csi.NodeGetInfoResponse, error) {
	return &csi.NodeGetInfoResponse{NodeId: *node}, nil
}

func (plugin) NodeGetCapabilities(
	context.Context, *csi.NodeGetCapabilitiesRequest,
) (*csi.NodeGetCapabilitiesResponse, error) {
	staging := &csi.NodeServiceCapability_RPC{Type: csi.NodeServiceCapability_RPC_STAGE_UNSTAGE_VOLUME}
	capability := &csi.NodeServiceCapability{Type: &csi.NodeServiceCapability_Rpc{Rpc: staging}}
	return &csi.NodeGetCapabilitiesResponse{Capabilities: []*csi.NodeServiceCapability{capability}}, nil
}

func (plugin) NodeStageVolume(
	_ context.Context, request *csi.NodeStageVolumeRequest,
) (*csi.NodeStageVolumeResponse, error) {
	if !filepath.IsLocal(request.VolumeId) || request.VolumeCapability.GetMount() == nil {
		return nil, status.Error(codes.InvalidArgument, "a volume must be a directory below --data-dir")
	}
	if _, err := os.Stat(exportPath(request.VolumeId, *node)); err != nil {
		return nil, status.Errorf(codes.NotFound, "no device of volume %s on %s", request.VolumeId, *node)
	}
	return &csi.NodeStageVolumeResponse{}, bind(volumePath(request.VolumeId), request.StagingTargetPath)
}

func (plugin) NodeUnstageVolume(
	_ context.Context, request *csi.NodeUnstageVolumeRequest,
) (*csi.NodeUnstageVolumeResponse, error) {
	return &csi.NodeUnstageVolumeResponse{}, unmount(request.StagingTargetPath)
}

func (plugin) NodePublishVolume(
	_ context.Context, request *csi.NodePublishVolumeRequest,
) (*csi.NodePublishVolumeResponse, error) {
	if request.Readonly {
		return nil, status.Error(codes.InvalidArgument, "a volume must be writable")
	}
	if !isSame(volumePath(request.VolumeId), request.StagingTargetPath) {
		return nil, status.Errorf(codes.FailedPrecondition, "volume %s is not staged", request.VolumeId)
	}
	return &csi.NodePublishVolumeResponse{}, bind(request.StagingTargetPath, request.TargetPath)
}

func (plugin) NodeUnpublishVolume(
	_ context.Context, request *csi.NodeUnpublishVolumeRequest,
) (*csi.NodeUnpublishVolumeResponse, error) {
	if err := unmount(request.TargetPath); err != nil {
		return nil, err
	}
	return &csi.NodeUnpublishVolumeResponse{}, remove(request.TargetPath)
}

func unmount(target string) error {
	// After a reboot, the target is no mount point (EINVAL).
	if err := syscall.Unmount(target, 0); !errors.Is(err, syscall.EINVAL) && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

func isSame(one, other string) bool {
	first, err := os.Stat(one)
	if err != nil {
		return false
	}
	second, err := os.Stat(other)
	return err == nil && os.SameFile(first, second)
}

// bind mounts source on target only once: a restarted kubelet publishes every volume again.
func bind(source, target string) error {
	if err := os.MkdirAll(target, 0o755); err != nil || isSame(source, target) {
		return err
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
	if *central {
		control()
	}
	server, socket := grpc.NewServer(), *address
	if *endpoint == "" {
		csi.RegisterIdentityServer(server, plugin{})
		csi.RegisterNodeServer(server, plugin{})
	} else {
		name := driverName()
		socket = filepath.Join(*registry, name+"-reg.sock")
		registration.RegisterRegistrationServer(server, registrar{driver: name})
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
