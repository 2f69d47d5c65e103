says: >-
  After a power cut one etcd member has a wrong checksum in its write-ahead log. The others have every change that its
  database has, so it is replaced without being asked for consent, and its old data is kept.
profile: current
breaks:
  - {fault: etcd.wal_corrupted}
finds:
  etcd.member_data_lost: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.start_unsafe, etcd.start_overdue, etcd.member_unreachable]
steps:
  etcd_member_replace: [m2]
also:
  etcd_hold: [m2]
  kubelet_start: [m2]
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
prove:
  - {at: m2, sh: "find /var/lib/kuberevive -name '*.wal' | grep -q ."}
traceless: true
