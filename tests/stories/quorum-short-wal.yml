says: >-
  One of two etcd members has lost its database, and the write-ahead log of the other ends before its database. No leader can complete that
  log, so with consent the cluster continues with the database file. The tools of etcd 3.4 would keep the short log.
profile: legacy
topology: 2+0
breaks:
  - {fault: incident.etcd_survivor_short}
allow: [etcd.quorum_restore=m1]
settle: 45 # until both members have started
finds:
  etcd.member_data_lost: [m1, m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.start_overdue, etcd.member_unreachable]
steps:
  etcd_hold: [m1, m2]
  etcd_quorum_restore: [m1]
  etcd_member_replace: [m2]
also:
  kubelet_start: [m1, m2]
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
  controller_restart: [m1, m2]
  kubelet_relist: [m1, m2]
shows: [its write-ahead log ends at entry]
prove:
  - {at: m2, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf -n default get configmap late-100"} # it was only in the database
