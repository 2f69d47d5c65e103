says: >-
  After a power loss, the databases of containerd are corrupted on one of two control plane nodes, so that etcd has no quorum. They are
  moved away, and the images come from the other node, because no registry can be reached.
profile: current
topology: 2+1
breaks:
  - {fault: runtime.database_corrupted}
finds:
  runtime.database_corrupted: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", "addon.*", runtime.down, kubelet.down, etcd.member_unreachable, etcd.quorum_lost]
steps:
  runtime_database: [m2]
  kubelet_start: [m2]
also:
  runtime_start: [m2]
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
prove:
  - {at: m2, sh: "ls -d /var/lib/containerd/kuberevive-*/io.containerd.metadata.v1.bolt/meta.db"}
