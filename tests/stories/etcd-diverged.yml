says: >-
  An outdated member and an empty one have formed a quorum, and passed the revision of the third, whose log is damaged. Only that one has the
  last changes before the power cut: it is not replaced without consent.
profile: current
breaks:
  - {fault: incident.etcd_diverged}
settle: 60 # then the quorum has the higher revision
finds:
  etcd.member_data_lost: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.start_unsafe]
steps:
  etcd_hold: [m2]
  etcd_member_replace: [m2]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
ends: refused
prove:
  - {at: m1, sh: "kubectl -n shop get configmap order-20 2>&1 | grep NotFound"}
  - {at: m2, sh: "grep -q /registry/configmaps/shop/order-20 /var/lib/etcd/member/snap/db"}
