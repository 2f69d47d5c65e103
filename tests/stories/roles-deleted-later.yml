---
says: >-
  The binding of CoreDNS was deleted a while ago, and its new pods never become ready. What they log leads to that binding, which is
  the only root cause, and is created again without a question.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: rbac.roles_deleted_earlier}
settle: 45
finds:
  rbac.kubeadm_object_missing: [m1]
evidence:
  rbac.kubeadm_object_missing: "ClusterRoleBinding system:coredns: missing"
follows: ["node.pod_network_broken", "addon.not_ready"]
steps:
  rbac_objects: [m1]
prove:
  - at: m1
    sh: |
      kubectl auth can-i watch endpointslices --all-namespaces --as system:serviceaccount:kube-system:coredns
      kubectl -n kube-system rollout status deployment/coredns --timeout=10s
