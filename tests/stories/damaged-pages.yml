says: Two pages of the only etcd database are zeroed. The cluster comes back with all its objects, and no key shows in any output.
profile: current
topology: "1+1"
encryption: aescbc
breaks:
  - {fault: etcd.pages_zeroed}
settle: 30
allow: [etcd.quorum_restore=m1]
debug: true
finds:
  etcd.member_data_lost: [m1]
follows: ["etcd.*", "apiserver.*", "controllers.*", "node.*"]
steps:
  etcd_hold: [m1]
  etcd_quorum_restore: [m1]
also:
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1, w1]
shows: ["[0-9]+ objects are saved"]
