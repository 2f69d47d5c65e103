says: |
  The role of CoreDNS was replaced with that of an old release, which knows no EndpointSlices. Its new pods never become ready.
nodes: [m1]
steps:
  - sh: |
      kubectl patch clusterrole system:coredns --type merge -p '{"rules": [
        {"apiGroups": [""], "resources": ["endpoints", "services", "pods", "namespaces"], "verbs": ["list", "watch"]}]}' >/dev/null
      kubectl -n kube-system delete pod -l k8s-app=kube-dns --grace-period=1 >/dev/null
