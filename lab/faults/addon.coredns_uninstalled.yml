says: |
  CoreDNS was deleted with its ConfigMap and its Service. Only its account and its role are left.
nodes: [m1]
steps:
  - sh: kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system delete deployment/coredns configmap/coredns service/kube-dns
