like: lost-only-master
says: The only master is lost, and all machines have other addresses. A blank one becomes it again from the backup.
profile: current
settings: {}
backup: []
breaks:
  - {fault: host.reinstalled}
  - {fault: host.network_renumbered, at: [m1, w1]}
moved: [m1, w1]
allow: ["backup.restore={backup}", host.addresses_move]
finds:
  kubelet.node_reset: [m1]
  host.address_changed: [w1]
steps:
  node_rebuild: [m1]
  address_move: [w1]
also: [kubelet_backoff_reset, controller_backoff_reset, controller_restart, component_restart, kubelet_start, service_start,
       etcd_hold, etcd_quorum_restore, kubelet_relist, address_move, address_members, addon_follow]
shows: ["restored [^ ]*kuberevive-[0-9a-f]{12}-"]
