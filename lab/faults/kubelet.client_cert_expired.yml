says: |
  The client certificate of the kubelet expired while the node was off, so it could not be rotated in time. There is no bootstrap
  kubeconfig any more (kubeadm removes it), so the kubelet exits and restarts repeatedly.
nodes: [w1]
steps:
  - expire: kubelet
  - sh: systemctl restart kubelet
