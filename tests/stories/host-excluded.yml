says: >-
  One master's etcd disk did not come back, and a worker's root file system is read-only. Both are named and nothing is repaired on
  them: what lies there now is not the data. But etcd may not start on the empty directory in its place.
profile: current
breaks:
  - {fault: host.mount_missing, at: [m2]}
  - {fault: host.readonly_root, at: [w1]}
finds:
  host.mount_missing: [m2]
  host.readonly_root: [w1]
evidence:
  host.filesystem_corrupted: errors, the last at # ext4 has recorded the error after which it became read-only
follows: [host.filesystem_corrupted, "apiserver.*", "controllers.*", "node.*", "kubelet.*", "runtime.*", "etcd.*"]
steps:
  etcd_hold: [m2]
also:
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
refuses:
  etcd.member_data_lost: is not mounted
ends: refused
