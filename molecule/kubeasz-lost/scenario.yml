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
also: [kubelet_start, service_start, etcd_hold, etcd_member_replace, etcd_quorum_restore, kubelet_backoff_reset, controller_backoff_reset,
       controller_restart, component_restart, kubelet_relist]
