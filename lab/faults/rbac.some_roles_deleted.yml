says: |
  A slip in a dashboard has deleted some default roles and bindings, that of CoreDNS among them. The controller manager has
  restarted since.
nodes: [m1]
steps:
  - sh: |
      kubectl delete clusterrolebinding system:kube-controller-manager system:discovery system:coredns \
          system:controller:replicaset-controller >/dev/null
      kubectl delete clusterrole system:kube-scheduler system:node-proxier >/dev/null
      kill "$(pidof kube-controller-manager)"
