says: >-
  Two of three control plane nodes were destroyed and will never come back. The third has its data, but no quorum. With consent that names
  each of them, the cluster continues with the third one alone, and the Node object of one of them is deleted.
profile: current
breaks:
  - {fault: host.service_disabled, at: [w1]}
"off": [m2, m3]
allow: [host.gone=m2, host.gone=m3, etcd.quorum_restore=m1, node.gone=m3]
finds:
  host.unreachable: [m2, m3]
  host.service_disabled: [w1]
follows: ["apiserver.*", "controllers.*", "node.*", "kubelet.*", etcd.quorum_lost, etcd.member_unreachable]
steps:
  etcd_quorum_restore: [m1]
  service_start: [w1]
  kubelet_start: [w1]
also:
  kubelet_start: [m1, w1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  node_delete: [one]
  kubelet_relist: [m1, w1]
ends: partly
