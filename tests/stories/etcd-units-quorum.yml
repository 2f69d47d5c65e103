says: Two of three etcd hosts have lost their databases. With consent, the cluster goes on with the data of the third.
profile: v1.34
layout: etcd-units
topology: 1+1
breaks:
  - {fault: etcd.quorum_lost, at: [e2, e3]}
allow: [etcd.quorum_restore=e1]
finds:
  etcd.member_data_lost: [e2, e3]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [e2, e3]
  etcd_quorum_restore: [e1]
  etcd_member_replace: [e2, e3]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1, w1]
