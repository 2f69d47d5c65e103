---
says: >-
  Default roles and the binding of CoreDNS were deleted. The only API server ends just as the first repair begins, as if its health
  probe had failed. The repair waits for that restart, and goes on.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: rbac.some_roles_deleted}
settle: 45
meanwhile:
  - at: m1
    when: "true"
    sh: | # a step takes the lock directly before its first script
      for _ in $(seq 6000); do
        [ ! -s /run/kuberevive/run ] || { kill -KILL "$(pidof kube-apiserver)"; exit; }
        sleep 0.02
      done
      exit 1
finds:
  rbac.bootstrap_object_missing: [m1]
  rbac.kubeadm_object_missing: [m1]
evidence:
  rbac.kubeadm_object_missing: "ClusterRoleBinding system:coredns: missing"
follows: ["controllers.*"]
steps:
  rbac_bootstrap: [m1]
  rbac_objects: [m1]
also:
  controller_backoff_reset: [m1]
shows: ['exist\s+by\s+now']
prove:
  - at: m1
    sh: |
      kubectl get clusterrolebinding/system:discovery clusterrole/system:node-proxier
      kubectl auth can-i watch endpointslices --all-namespaces --as system:serviceaccount:kube-system:coredns
