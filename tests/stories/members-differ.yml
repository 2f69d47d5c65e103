says: >-
  Three healthy etcd members have the same raft index, but one has skipped entries: it has a lower revision, and no hash to compare. With
  consent, it is replaced, and its data is kept.
profile: v1.31
breaks:
  - {fault: etcd.entries_skipped}
settle: 30
allow: [etcd.data_corrupt]
finds: {etcd.data_corrupt: [m1]}
evidence:
  etcd.data_corrupt: "m3 answered with revision"
follows: ["etcd.*", "apiserver.*", "controllers.*", "node.*"]
steps:
  etcd_hold: [m3]
  etcd_member_replace: [m3]
also:
  kubelet_start: [m3]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
prove:
  - {at: m3, sh: "grep -q /registry/configmaps/default/order-7 /var/lib/etcd/member/snap/db"}
  - {at: m3, sh: "find /var/lib/kuberevive -path '*/var/lib/etcd/member/snap/db' | grep -q ."}
