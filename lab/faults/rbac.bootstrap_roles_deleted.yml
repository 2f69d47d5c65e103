says: |
  All default ClusterRoles of the cluster were deleted. Load balancers and kubelets are not even allowed to check the health of an
  API server any more.
nodes: [m1]
steps:
  - sh: |
      # Of the node itself: the load balancer sends nobody to a server that refuses its question.
      conf=/etc/kubernetes/super-admin.conf # with cluster-admin gone admin.conf is nobody since 1.29
      [ -s "$conf" ] || conf=$ADMIN
      kubectl --kubeconfig "$conf" --server "https://$2:6443" delete clusterroles \
          -l kubernetes.io/bootstrapping=rbac-defaults >/dev/null
