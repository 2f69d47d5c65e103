says: |
  The connection was lost during a real `kubeadm upgrade apply`, when etcd was new. kubeadm had just moved the manifest of the API
  server away, and had not moved the new one in.
nodes: [m1]
steps:
  - upgrade: {kill_at: "Moving new manifest#2"}
  - sh: |
      cd /etc/kubernetes
      mv manifests/kube-apiserver.yaml tmp/kubeadm-backup-manifests-*/
      timeout 180 sh -c 'while pgrep -x kube-apiserver; do sleep 2; done' >/dev/null
