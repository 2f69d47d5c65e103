---
says: >-
  containerd hangs on a worker that still looks Ready. It is restarted, and its containers keep running.
profile: v1.31
topology: 1+1
breaks:
  - {fault: runtime.frozen}
settle: 1
finds:
  runtime.down: [w1]
evidence:
  runtime.down: nor told its version
follows: ["node.*"]
steps:
  runtime_start: [w1]
