says: |
  The DaemonSet of kube-proxy was deleted. Services keep the pods that they had.
nodes: [m1]
steps:
  - sh: kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system delete daemonset kube-proxy
