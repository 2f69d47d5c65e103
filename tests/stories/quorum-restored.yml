says: >-
  The power went, and two of three etcd disks came back empty. With consent that names the survivor, the cluster goes on with its data
  alone, and the others are added again.
profile: current
breaks:
  - {fault: etcd.leader_moved, at: [m2]} # the survivor was a follower
  - {fault: incident.two_disks_lost}
allow: [etcd.quorum_restore=m1]
finds:
  etcd.member_data_lost: [m2, m3]
  host.service_disabled: [m1, m2, m3]
follows: ["apiserver.*", "controllers.*", "node.*", kubelet.down, etcd.quorum_lost, etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m2, m3]
  service_start: [m1, m2, m3]
  kubelet_start: [m1, m2, m3]
  etcd_quorum_restore: [m1]
  etcd_member_replace: [m2, m3]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
prove:
  # What was there before is kept.
  - {at: m1, sh: "find /var/lib/kuberevive -path '*/var/lib/etcd/member/snap/db' | grep -q ."}
  - {at: m1, sh: "[ ! -e /var/lib/etcd/kuberevive-restore ] && [ ! -e /etc/kubernetes/kuberevive-held ]"}
