says: >-
  The first master's etcd directory is empty, and its manifest would start a new cluster. It must join the real one, and its API server
  takes longer to end than etcd may go on.
profile: current
breaks:
  - {fault: apiserver.shutdown_delayed}
  - {fault: etcd.data_dir_empty, at: [m1]}
finds:
  etcd.data_dir_empty: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m1]
  etcd_member_replace: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
