says: >-
  The only etcd member has lost its data, and there is no snapshot and no backup. With consent, the empty cluster gets its Nodes and the objects
  of kubeadm, and runs new pods.
profile: current
topology: 1+1
breaks:
  - {fault: etcd.nothing_left}
allow: [etcd.start_empty, rbac.join_access, addon.missing]
settle: 45 # then the new cluster is healthy
finds:
  etcd.cluster_empty: [m1]
follows: ["controllers.*", "node.*", "rbac.*", "addon.*"]
steps:
  kubeadm_config: [m1]
also: [node_register, rbac_objects, addon_restore, kubelet_start, kubelet_backoff_reset, controller_backoff_reset, controller_restart]
prove:
  - {at: m1, sh: "kubectl -n kube-system get configmap/kubeadm-config daemonset/kube-proxy deployment/coredns"}
everyday: false # only in make test-all: unit tests plan the same
