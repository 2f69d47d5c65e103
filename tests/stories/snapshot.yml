says: >-
  The only control plane node has lost the disk with etcd's data, and its kubelet has started etcd as a new, empty cluster, in which
  everything is well. With consent, the snapshot of a nightly job is restored.
profile: current
topology: 1+0
breaks:
  - {fault: etcd.only_a_snapshot}
allow: ["etcd.snapshot_restore=m1:/var/backups/etcd/nightly.db"]
settings: {kuberevive_etcd_snapshot: /var/backups/etcd/nightly.db}
settle: 45 # then the new cluster is healthy
finds:
  etcd.cluster_empty: [m1]
follows: ["controllers.*", "node.*"]
steps:
  etcd_quorum_restore: [m1]
also:
  etcd_hold: [m1]
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1]
