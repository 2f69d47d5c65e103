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
also: [kubelet_start, service_start, etcd_hold, etcd_member_replace, etcd_quorum_restore, kubelet_backoff_reset, controller_backoff_reset,
       controller_restart, component_restart, kubelet_relist]
prove:
  - {at: m3, sh: "grep -qx ETCD_NAME=etcd3 /etc/etcd.env && grep -q member-m3.pem /etc/etcd.env"}
