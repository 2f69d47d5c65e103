says: On the layout of kubeasz, all masters are lost, and so are the units that it had written. They come back from a backup.
profile: v1.31
layout: kubeasz
playbook: restore-cluster
backup: []
breaks:
  - {fault: host.reinstalled}
allow: ["backup.restore={backup}"]
finds:
  host.unreachable: [m1, m2, m3]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*", "runtime.*"]
steps:
  node_rebuild: [m1, m2, m3]
also:
  kubelet_start: [m1, m2, m3]
  service_start: [m1, m2, m3]
  etcd_hold: [m1, m2, m3]
  etcd_member_replace: [m1, m2, m3]
  etcd_quorum_restore: [one]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
