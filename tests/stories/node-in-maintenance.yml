says: A worker is cordoned, and its kubelet is stopped and disabled. A recovery asks, and neither enables nor starts that kubelet.
profile: v1.31
topology: 1+1
breaks:
  - {fault: node.in_maintenance, at: [w1]}
settle: 70 # until the node is not Ready
finds:
  host.service_disabled: [w1]
follows: [kubelet.down, "node.*", "addon.*"]
ends: refused
refuses:
  host.service_disabled: is cordoned
  kubelet.down: is cordoned
shows: ['node\.end_maintenance']
prove:
  - {at: w1, sh: '[ "$(systemctl is-enabled kubelet) $(systemctl is-active kubelet)" = "disabled inactive" ]'}
