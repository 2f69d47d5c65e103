says: etcd's database has reached its quota, and etcd refuses every write.
profile: current
playbook: repair-etcd-member
breaks:
  - {fault: etcd.no_space}
finds:
  etcd.no_space: [m1]
follows: ["apiserver.*", "controllers.*", "node.*"]
steps:
  etcd_defragment: [m1]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
