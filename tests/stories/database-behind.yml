says: The database of the only etcd member is older than its log. The cluster comes back with what only the log has.
profile: legacy
topology: "1+1"
breaks:
  - {fault: etcd.database_behind}
settle: 30
allow: [etcd.quorum_restore=m1]
finds:
  etcd.member_data_lost: [m1]
follows: ["etcd.*", "apiserver.*", "controllers.*", "node.*"]
steps:
  etcd_hold: [m1]
  etcd_quorum_restore: [m1]
also:
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1, w1]
prove:
  - {at: m1, sh: "kubectl -n default get configmap only-in-wal"}
