says: Both machines of a cluster with flannel's VXLAN have other addresses. After the move, the tunnel carries packets again.
like: all-addresses-new
profile: modern
layout: vxlan
topology: 1+1
user: ops
moved: [m1, w1]
allow: [host.addresses_move, network.open_path, node.restart_kubelet] # applications run, and no API server answers
finds:
  host.address_changed: [m1, w1]
steps:
  address_move: [m1, w1]
  address_members: [m1]
# --check cannot predict the first two while no API server runs. Without them, findings would be left.
also:
  addon_follow: [m1]
  packet_path: [m1, w1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
shows: [kube-flannel-ds]
prove:
  - {at: m1, sh: 'curl -fsm 5 "http://$(kubectl --kubeconfig $ADMIN -n shop get service web -o jsonpath={.spec.clusterIP})/"'}
