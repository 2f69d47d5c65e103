---
says: >-
  The only ordinary worker is down, beside an idle pool with a taint. The worker is the cause, and is repaired. The pool keeps its taint,
  although a consent for it was given in advance.
profile: v1.31
topology: 1+2
breaks:
  - {fault: node.dedicated_pool}
  - {fault: host.service_disabled, at: [w1]}
settle: 60 # then the worker is NotReady
allow: [object.change=node/w2]
finds:
  host.service_disabled: [w1]
follows: [kubelet.down, node.not_ready, "addon.*"]
steps:
  service_start: [w1]
  kubelet_start: [w1]
undo: false
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN get node w2 -o 'jsonpath={.spec.taints}' | grep -q pci"}
