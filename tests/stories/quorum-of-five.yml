says: Three of five control plane nodes have lost their etcd data. The two others have all data, but no quorum.
profile: current
topology: 5+0
breaks:
  - {fault: etcd.quorum_lost, at: [m1, m3, m4]}
allow: [etcd.quorum_restore=m2, node.restart_kubelet] # applications run, and no API server answers
finds:
  etcd.member_data_lost: [m1, m3, m4]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m1, m3, m4]
  etcd_quorum_restore: [m2]
  etcd_member_replace: [m1, m3, m4, m5]
also:
  kubelet_relist: [m1, m2, m3, m4, m5]
  kubelet_backoff_reset: [m1, m2, m3, m4, m5]
  controller_backoff_reset: [m1, m2, m3, m4, m5]
  controller_restart: [m1, m2, m3, m4, m5]
known_to: m2
