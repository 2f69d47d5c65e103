says: >-
  The only control plane node of Kubernetes 1.20 has lost the write-ahead log of etcd 3.4. With consent, it continues with the database.
profile: legacy
topology: 1+0
breaks:
  - {fault: etcd.wal_lost}
allow: [etcd.quorum_restore=m1]
finds:
  etcd.member_data_lost: [m1]
  host.service_disabled: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", kubelet.down, etcd.quorum_lost, etcd.start_unsafe]
steps:
  service_start: [m1]
  etcd_quorum_restore: [m1]
also:
  etcd_hold: [m1]
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1]
