says: A voting etcd member was added and never started, so the only master has no quorum. It continues without that member.
profile: current
topology: "1+1"
breaks:
  - {fault: etcd.join_failed}
settle: 40
allow: [etcd.quorum_restore=m1]
finds:
  etcd.quorum_lost: [m1]
evidence:
  etcd.quorum_lost: was added, and has never started
follows: ["etcd.*", "apiserver.*", "controllers.*", "node.*"]
steps:
  etcd_quorum_restore: [m1]
also:
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1, w1]
