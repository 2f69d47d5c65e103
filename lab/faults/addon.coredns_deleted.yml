says: |
  The Deployment of CoreDNS was deleted. Its ConfigMap, which an administrator had changed, is still there.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api get configmap coredns -o json | sed 's/cache 30/cache 31/' | $api replace -f -
      $api delete deployment coredns
