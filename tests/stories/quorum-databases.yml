says: >-
  The data of every etcd member was damaged by a power loss, each in another way. The database with the highest revision that can be read
  is offered, and with consent the cluster continues with it.
profile: current
breaks:
  - {fault: incident.etcd_data_damaged}
allow: [etcd.quorum_restore=m2]
settle: 60 # until each member has said what is wrong with its data
finds:
  etcd.member_data_lost: [m1, m2, m3]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.start_overdue, etcd.member_unreachable]
steps:
  etcd_hold: [m1, m2, m3]
  etcd_quorum_restore: [m2]
  etcd_member_replace: [m1, m3]
also:
  kubelet_start: [m1, m2, m3, w1]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
prove:
  - {at: m2, sh: "find /var/lib/kuberevive -path '*/var/lib/etcd/member/snap/db' | grep -q ."}
