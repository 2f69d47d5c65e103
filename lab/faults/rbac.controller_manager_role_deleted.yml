says: |
  During an experiment with RBAC, the ClusterRole and ClusterRoleBinding of the controller manager were deleted, and the reader
  Role that it and the scheduler need to start. Then the controller managers were restarted. All pods are Running, but there is no
  leader.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig $ADMIN"
      $api delete clusterrolebinding,clusterrole system:kube-controller-manager
      $api -n kube-system delete role,rolebinding system::leader-locking-kube-controller-manager
      $api -n kube-system delete role extension-apiserver-authentication-reader
      $api -n kube-system delete rolebinding system::extension-apiserver-authentication-reader
  - nodes: [m1, m2, m3]
    sh: |
      pkill -x kube-controller
