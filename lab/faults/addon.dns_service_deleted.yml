says: |
  The Service of DNS was deleted. CoreDNS runs, and with NodeLocal DNS no pod has the address of that Service: only the cache's Corefile has.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api delete service kube-dns
      sleep 40 # until the caches have forgotten their answers, and closed their connections
