---
says: >-
  After a power cut, a worker with its own kernel has swap, and neither br_netfilter nor forwarding. All is repaired, and stays so
  after another power cut.
profile: v1.31
topology: 1+1
vm: [w1]
breaks:
  - {fault: host.set_up_by_hand}
settle: 60
allow: [repair.apply=swap_off, repair.apply=ip_forward, repair.apply=bridge_netfilter]
finds:
  host.swap_on: [w1]
  host.ip_forward_off: [w1]
  host.bridge_unfiltered: [w1]
follows: [kubelet.down, node.not_ready]
steps:
  swap_off: [w1]
  ip_forward: [w1]
  bridge_netfilter: [w1]
# Without swap, systemd may start the kubelet before the run gets to it.
also:
  kubelet_start: [w1]
undo: false
rebooted: [w1]
