says: |
  After a power loss, the manifests of kube-apiserver and kube-scheduler of the only control plane node are empty. The second had a flag
  that was added by hand. kubeadm has two backups of it: one of this version, and a later one of another.
nodes: [m1]
steps:
  - power: "off"
  - sh: |
      cd /etc/kubernetes/manifests
      sed -i 's/^    - kube-scheduler$/&\n    - --v=1/' kube-scheduler.yaml
      cp -a . /root/manifests
      saved=../tmp/kubeadm-backup-manifests-2026
      mkdir -p $saved-01-01 $saved-02-02
      cp -a kube-scheduler.yaml $saved-01-01
      sed 's/\(image: .*:v1\.[0-9]*\).*/\1.0/' kube-scheduler.yaml >$saved-02-02/kube-scheduler.yaml
      truncate -s 0 kube-apiserver.yaml kube-scheduler.yaml
  - power: "on"
