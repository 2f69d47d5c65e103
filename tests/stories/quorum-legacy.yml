says: quorum-restored on Kubernetes 1.20 with Docker and etcd 3.4, where m2 is the survivor.
profile: legacy
breaks:
  - {fault: etcd.leader_moved, at: [m2]} # the survivor was the leader
  - {fault: etcd.quorum_lost, at: [m1, m3]}
allow: [etcd.quorum_restore=m2]
finds:
  etcd.member_data_lost: [m1, m3]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m1, m3]
  etcd_quorum_restore: [m2]
  etcd_member_replace: [m1, m3]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
known_to: m2
