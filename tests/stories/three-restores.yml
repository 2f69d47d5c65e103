says: >-
  A snapshot was restored on each control plane node alone, so that there are three clusters with the same IDs. The report shows what only
  each of them has, and the one that the operator names continues.
profile: v1.34
breaks:
  - {fault: etcd.restored_on_each}
allow: [etcd.quorum_restore=m2]
finds:
  etcd.members_disagree: [m2]
evidence:
  etcd.members_disagree: configmaps/default/only-on-m2
steps:
  etcd_quorum_restore: [m2]
  etcd_member_replace: [m1, m3]
also:
  kubelet_start: [m1, m2, m3]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
  etcd_hold: [m1, m2, m3]
prove:
  - {at: m1, sh: "[ \"$(kubectl -n default get configmaps -o name | grep only-on)\" = configmap/only-on-m2 ]"}
