says: |
  The power failed during `kubeadm upgrade`, after it had saved the manifest of kube-apiserver and written the new one. The image of the
  new version was never pulled.
nodes: [m3]
steps:
  - sh: |
      cd /etc/kubernetes
      saved=tmp/kubeadm-backup-manifests-2026-12-24-03-00-00
      mkdir -p $saved
      cp manifests/kube-apiserver.yaml $saved/
      sed 's|\(image: .*:v1\.[0-9]*\)\..*|\1.99|' $saved/kube-apiserver.yaml >new
      mv new manifests/kube-apiserver.yaml
      timeout 240 sh -c "until journalctl -u kubelet -o cat --since=-1min | grep -qE 'ErrImagePull|ImagePullBackOff'; do sleep 3; done"
