says: |
  Default roles and the binding of CoreDNS were deleted a while ago. The API server has restarted since, and has created its own
  roles again. CoreDNS has new pods, which may not list anything, and never become ready.
nodes: [m1]
steps:
  - fault: rbac.some_roles_deleted
  - sh: |
      kill -KILL "$(pidof kube-apiserver)"
      timeout 180 sh -c 'until kubectl --request-timeout=3s get clusterrole system:node-proxier; do sleep 2; done' >/dev/null 2>&1
      kubectl -n kube-system delete pod -l k8s-app=kube-dns --grace-period=1 >/dev/null
