says: >-
  A lost quorum is restored from one of two control plane nodes, the run is undone, so that both have their earlier data again, and the
  quorum is restored once more.
profile: current
topology: 2+0
breaks:
  - {fault: etcd.quorum_lost, at: [m2]}
allow: [etcd.quorum_restore=m1, node.restart_kubelet] # applications run, and no API server answers
settings: {kuberevive_undo: [etcd_quorum_restore]}
finds:
  etcd.member_data_lost: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.member_unreachable, etcd.replacement_unfinished]
steps:
  etcd_quorum_restore: [m1]
  etcd_member_replace: [m2]
also:
  etcd_hold: [m1, m2]
  kubelet_relist: [m1, m2]
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
  controller_restart: [m1, m2]
