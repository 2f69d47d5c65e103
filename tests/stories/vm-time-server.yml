---
says: >-
  No clock agrees with the controller's. The worker's is a year ahead, and its chrony does not step it. Its time server confirms the
  controller's clock, so it is set. The master is a container, whose clock is left to the operator.
profile: v1.31
topology: 1+1
vm: [w1]
breaks:
  - {fault: host.clock_ahead}
  - {fault: host.clock_wrong, at: [m1]}
settle: 30
allow: [host.clock_set]
finds:
  host.clock_wrong: [m1, w1]
follows: ["node.*", "kubelet.*"]
steps:
  clock_set: [m1, w1]
undo: false
ends: partly
shows: ['time\s+server\s+\S+\s+confirms']
prove:
  - {at: w1, sh: "chronyc -c tracking | awk -F, '{ exit !($5 < 30 && $5 > -30) }'"}
