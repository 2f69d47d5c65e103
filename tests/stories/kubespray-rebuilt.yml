says: On the layout of Kubespray, a master was installed again. It gets the units and settings of another one, with its own names.
profile: v1.31
layout: kubespray
breaks:
  - {fault: host.reinstalled, at: [m3]}
settle: 45
allow: [node.rebuild=m3]
finds:
  host.unreachable: [m3]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*", "runtime.*"]
steps:
  node_rebuild: [m3]
also:
  kubelet_start: [m3]
  service_start: [m3]
  etcd_hold: [m3]
  etcd_member_replace: [m3]
  kubelet_backoff_reset: [m3]
  controller_backoff_reset: [m3]
  controller_restart: [m3]
  component_restart: [m3]
prove:
  - {at: m3, sh: "grep -qx ETCD_NAME=etcd3 /etc/etcd.env && grep -q member-m3.pem /etc/etcd.env"}
