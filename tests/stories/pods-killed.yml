---
says: A timer kills the shims of a worker again and again. No check knows that cause, so the churn is the finding, and it names the timer's unit.
profile: v1.31
topology: 1+1
breaks:
  - {fault: runtime.shims_killed}
settle: 100
finds:
  node.pods_killed: [w1]
evidence:
  node.pods_killed: /etc/systemd/system/tidy.service
follows: ["node.*", "addon.*", kubelet.pods_stuck]
ends: refused
