says: |
  After a power cut, the CNI configuration that an administrator had written is empty. The node is not Ready.
nodes: [w1]
steps:
  - sh: |
      : >/etc/cni/net.d/10-lab.conflist
      systemctl try-restart containerd kubelet
  - at: peer
    sh: |
      timeout 90 sh -c "until kubectl --kubeconfig /etc/kubernetes/admin.conf get node $1 -o yaml | grep NetworkPluginNotReady; do sleep 1; done"
