says: |
  No fault: a real `kubeadm upgrade apply` has ended well, and the operator has not upgraded the kubelet yet.
nodes: [m1]
steps:
  - upgrade: {kill_at: "Now please proceed"}
  - sh: |
      kubectl -n kube-system rollout status daemonset/kube-proxy --timeout=300s
      kubectl -n kube-system rollout status deployment/coredns --timeout=300s
