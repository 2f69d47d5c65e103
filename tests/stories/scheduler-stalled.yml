---
says: >-
  The scheduler leads, but its watch of pods has stalled. Nothing else is wrong, and nothing is too slow, so it is restarted with consent.
profile: v1.31
topology: 1+1
breaks:
  - {fault: controllers.scheduler_stalled}
settle: 75
allow: [repair.apply=stalled_restart]
finds:
  node.pods_pending: [m1]
follows: [workload.down]
steps:
  stalled_restart: [m1]
undo: false # a restart leaves nothing to undo
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN rollout status deployment/late --timeout=60s"}
