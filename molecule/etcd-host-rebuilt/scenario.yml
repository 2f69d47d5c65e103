says: A machine that only runs etcd was installed again. It becomes a member again, with a certificate that another host signs.
profile: v1.31
layout: etcd-units
breaks:
  - {fault: host.reinstalled, at: [e2]}
allow: [node.rebuild=e2]
finds:
  host.unreachable: [e2]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*", "runtime.*"]
steps:
  node_rebuild: [e2]
also: [kubelet_start, service_start, etcd_hold, etcd_member_replace, etcd_quorum_restore, kubelet_backoff_reset, controller_backoff_reset,
       controller_restart, component_restart, kubelet_relist]
