says: >-
  A master was taken out of etcd and comes back with its old data, and a voter that nobody will ever start stands in the member
  list. The dead entry goes first, else etcd takes no new member.
profile: current
breaks:
  - {fault: etcd.member_removed, at: [m2]}
  - {fault: etcd.member_stale_entry, at: [m2]}
allow: [etcd.member_stale_entry]
finds:
  etcd.member_removed: [m2]
  etcd.member_stale_entry: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m2]
  etcd_stale_remove: [m1]
  etcd_member_replace: [m2]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
traceless: true
