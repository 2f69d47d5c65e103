says: >-
  The only control plane node has a wrong checksum in etcd's write-ahead log after a power cut, and nobody else has the data. With consent,
  the cluster continues with the database file.
profile: current
topology: 1+0
breaks:
  - {fault: etcd.wal_corrupted, at: [m1]}
allow: [etcd.quorum_restore=m1]
finds:
  etcd.member_data_lost: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.start_overdue, etcd.member_unreachable]
steps:
  etcd_quorum_restore: [m1]
also:
  etcd_hold: [m1]
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1]
prove:
  - {at: m1, sh: "find /var/lib/kuberevive -name '*.wal' | grep -q ."}
