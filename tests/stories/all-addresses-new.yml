says: All machines have other addresses, so etcd has no quorum. With consent they are moved, and each member keeps its ID and its data.
profile: current
breaks:
  - {fault: host.network_renumbered}
moved: [m1, m2, m3, w1]
settle: 40
allow: [host.addresses_move, node.restart_kubelet] # applications run, and no API server answers
finds:
  host.address_changed: [m1, m2, m3, w1]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff", etcd.member_unreachable, kubelet.endpoint_unreachable]
steps:
  address_move: [m1, m2, m3, w1]
  address_members: [m1]
  addon_follow: [m1]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
prove:
  - {at: m2, sh: '[ -z "$(find /var/lib/kuberevive -name member)" ] && ! iptables -t nat -S OUTPUT | grep 2380'}
