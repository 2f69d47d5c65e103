---
says: |
  On the worker, `ipvsadm --clear` has removed all virtual servers, and kube-proxy hangs, so it does not write them again. The Service
  of CoreDNS was deleted, because pods seemed to need only the cache on their node. Needs the layout ipvs.
nodes: [w1]
steps:
  - sh: |
      kill -STOP "$(pidof kube-proxy)"
      ipvsadm --clear
  - at: peer
    sh: kubectl --kubeconfig "$ADMIN" -n kube-system delete service kube-dns
