says: >-
  Since the snapshot, the database has moved to another node, and a claim was made. The restore names both, and the volume gets no second
  writer.
profile: v1.31
layout: shop
topology: 1+1
breaks:
  - {fault: shop.moved_since_snapshot}
playbook: restore-etcd
settings: {kuberevive_etcd_snapshot: /var/backups/etcd/nightly.db}
allow: ["etcd.snapshot_restore=m1:/var/backups/etcd/nightly.db", node.volume_stuck]
steps:
  etcd_quorum_restore: [m1]
also:
  volume_attach: [w1]
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
undo: false # it would move the database again
shows:
  - 'shop/db-0 is on m1 with pvc-\S+, and the restored\s+data\s+has\s+it\s+on\s+w1'
  - 'the claim shop/data-archive-0 gets a new, empty volume'
