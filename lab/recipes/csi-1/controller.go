// The driver's controller. It does the work of external-attacher and external-provisioner, by polling the API server.
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	account     = "/var/run/secrets/kubernetes.io/serviceaccount"
	finalizer   = "external-attacher/lab-csi-kuberevive-invalid"
	attachments = "/apis/storage.k8s.io/v1/volumeattachments"
	volumes     = "/api/v1/persistentvolumes"
)

type fields = map[string]any

// object has the fields that the controller reads of VolumeAttachments, PersistentVolumes and their claims.
type object struct {
	Metadata struct {
		Name, Namespace, UID, DeletionTimestamp string
		Finalizers                              []string
		Annotations                             map[string]string
	}
	Spec struct {
		Attacher, NodeName, VolumeName, StorageClassName, PersistentVolumeReclaimPolicy string
		AccessModes                                                                     []string
		Source                                                                          struct{ PersistentVolumeName string }
		Resources                                                                       struct{ Requests fields }
		CSI                                                                             struct{ Driver, VolumeHandle string }
	}
	Status struct {
		Attached bool
		Phase    string
	}
}

var client = http.Client{Timeout: 10 * time.Second}

func call(method, path string, body, result any) error {
	token, err := os.ReadFile(account + "/token")
	if err != nil {
		return err
	}
	var content []byte
	if body != nil {
		if content, err = json.Marshal(body); err != nil {
			return err
		}
	}
	server := net.JoinHostPort(os.Getenv("KUBERNETES_SERVICE_HOST"), os.Getenv("KUBERNETES_SERVICE_PORT"))
	request, err := http.NewRequest(method, "https://"+server+path, bytes.NewReader(content))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+string(token))
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	answer, err := client.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if content, err = io.ReadAll(answer.Body); err != nil {
		return err
	}
	if answer.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s", method, path, answer.Status)
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(content, result)
}

func forEach(path string, action func(object) error) {
	var list struct{ Items []object }
	err := call(http.MethodGet, path, nil, &list)
	for _, item := range list.Items {
		err = errors.Join(err, action(item))
	}
	if err != nil {
		log.Print(err)
	}
}

// provision makes an empty volume for a claim that waits for this driver.
func provision(claim object) error {
	meta := claim.Metadata
	if claim.Spec.VolumeName != "" || meta.Annotations["volume.beta.kubernetes.io/storage-provisioner"] != driver {
		return nil
	}
	name := "pvc-" + meta.UID
	if err := os.MkdirAll(volumePath(name), 0o755); err != nil {
		return err
	}
	return call(http.MethodPost, volumes, fields{
		"metadata": fields{"name": name, "annotations": fields{"pv.kubernetes.io/provisioned-by": driver}},
		"spec": fields{
			"capacity":                      claim.Spec.Resources.Requests,
			"accessModes":                   claim.Spec.AccessModes,
			"storageClassName":              claim.Spec.StorageClassName,
			"persistentVolumeReclaimPolicy": "Delete",
			"claimRef":                      fields{"name": meta.Name, "namespace": meta.Namespace, "uid": meta.UID},
			"csi":                           fields{"driver": driver, "volumeHandle": name},
		},
	}, nil)
}

// reclaim deletes a volume whose claim is gone. Its files stay in deleted/, to show which lines were lost.
func reclaim(volume object) error {
	spec := volume.Spec
	if spec.CSI.Driver != driver || volume.Status.Phase != "Released" || spec.PersistentVolumeReclaimPolicy != "Delete" {
		return nil
	}
	err := os.Rename(volumePath(spec.CSI.VolumeHandle), filepath.Join(*data, "deleted", spec.CSI.VolumeHandle))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return call(http.MethodDelete, volumes+"/"+volume.Metadata.Name, nil, nil)
}

// attach makes the storage agree with a VolumeAttachment. Like external-attacher, it trusts a status that says attached.
// The storage neither refuses a second node nor stops one that has mounted the volume: only Kubernetes keeps two writers apart.
func attach(attachment object) error {
	meta, path := attachment.Metadata, attachments+"/"+attachment.Metadata.Name
	isDeleted := meta.DeletionTimestamp != ""
	if attachment.Spec.Attacher != driver || attachment.Status.Attached && !isDeleted {
		return nil
	}
	var volume object
	if err := call(http.MethodGet, volumes+"/"+attachment.Spec.Source.PersistentVolumeName, nil, &volume); err != nil && !isDeleted {
		return err
	}
	handle := cmp.Or(volume.Spec.CSI.VolumeHandle, attachment.Spec.Source.PersistentVolumeName)
	export := exportPath(handle, attachment.Spec.NodeName)
	others := slices.DeleteFunc(meta.Finalizers, func(name string) bool { return name == finalizer })
	if isDeleted {
		log.Printf("detaching %s from %s", handle, attachment.Spec.NodeName)
		if err := remove(export); err != nil {
			return err
		}
		return call(http.MethodPatch, path, fields{"metadata": fields{"finalizers": others}}, nil)
	}
	if _, err := os.Stat(volumePath(handle)); err != nil {
		failure := fields{"message": "rpc error: code = NotFound desc = volume " + handle + " does not exist"}
		return call(http.MethodPatch, path+"/status", fields{"status": fields{"attachError": failure}}, nil)
	}
	log.Printf("attaching %s to %s", handle, attachment.Spec.NodeName)
	if err := call(http.MethodPatch, path, fields{"metadata": fields{"finalizers": append(others, finalizer)}}, nil); err != nil {
		return err
	}
	if err := os.WriteFile(export, nil, 0o644); err != nil {
		return err
	}
	return call(http.MethodPatch, path+"/status", fields{"status": fields{"attached": true, "attachError": nil}}, nil)
}

func control() {
	os.Setenv("SSL_CERT_FILE", account+"/ca.crt")
	for ; ; time.Sleep(2 * time.Second) {
		forEach("/api/v1/persistentvolumeclaims", provision)
		forEach(attachments, attach)
		forEach(volumes, reclaim)
	}
}
