like: lost-only-master
says: The only master is lost, and all machines have other addresses. A blank one becomes it again from the backup.
profile: current
settings: {}
backup: []
breaks:
  - {fault: host.reinstalled}
  - {fault: host.network_renumbered, at: [m1, w1]}
moved: [m1, w1]
allow: ["backup.restore={backup}", host.addresses_move, node.restart_kubelet] # applications run, and no API server answers
finds:
  kubelet.node_reset: [m1]
  host.address_changed: [w1]
steps:
  node_rebuild: [m1]
  address_move: [w1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
  kubelet_start: [m1, w1]
  service_start: [m1, w1]
  etcd_hold: [m1]
  etcd_quorum_restore: [m1]
  kubelet_relist: [m1, w1]
  address_move: [m1]
  address_members: [m1]
  addon_follow: [m1]
shows: ["restored [^ ]*kuberevive-[0-9a-f]{12}-"]
