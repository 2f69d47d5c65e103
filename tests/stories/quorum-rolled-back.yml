says: >-
  The only member that starts was put back from an old snapshot of its machine. The database of another one, whose log is damaged, has later
  changes: the cluster continues with that, although the first run is killed while it is restored.
profile: current
breaks:
  - {fault: incident.etcd_rolled_back}
settle: 30 # until each member has said what is wrong with its data
allow: [etcd.quorum_restore=m2]
interrupt:
  - {at: m1, when: "test -e /etc/kubernetes/kuberevive-held/etcd.yaml"}
finds:
  etcd.member_data_lost: [m2, m3]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.start_overdue, etcd.member_unreachable]
steps:
  etcd_quorum_restore: [m2]
  etcd_member_replace: [m1, m3]
# etcd_release: the killed run has stopped m1, which only tells its revision when it runs.
also:
  etcd_hold: [m1, m2, m3]
  etcd_release: [m1, m2, m3]
  kubelet_start: [m1, m2, m3, w1]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
prove:
  - {at: m1, sh: "kubectl -n shop get configmap order-1 order-20"}
