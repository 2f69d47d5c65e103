---
like: vm-nftables
says: >-
  A hardening role has started nftables.service on the control plane node and on the worker at once. One consent covers the ports of
  both nodes and the network of the pods, also after a power cut. An undo takes the rules and their file back.
vm: []
breaks:
  - {fault: network.nftables_enabled, at: [m1, w1]}
finds:
  network.packets_lost: [m1] # those of the load balancer
follows: ["node.*", "network.*", "kubelet.endpoint_*", "addon.*"]
steps:
  firewall_allow: [m1]
# The worker's firewall only shows once its kubelet reports again.
also:
  firewall_allow: [w1]
undo: true
rebooted: [m1, w1]
