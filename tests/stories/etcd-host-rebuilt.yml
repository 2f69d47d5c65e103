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
also:
  service_start: [e2]
  etcd_hold: [e2]
  etcd_member_replace: [e2]
