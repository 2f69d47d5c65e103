says: >-
  The only control plane node has a truncated database. A snapshot is found where a nightly job keeps it, and restored with consent.
  A torn one, that of another cluster, and one for which the disk is too small are refused.
profile: current
topology: 1+0
breaks:
  - {fault: etcd.snapshots_useless}
  - {fault: etcd.database_torn}
allow: ["etcd.snapshot_restore=m1:/var/backups/etcd/nightly.db"]
rejects:
  /srv/foreign.db: is from another cluster
  /srv/large.db: a copy of the etcd data needs
  /srv/torn.db: etcd.snapshot_damaged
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
