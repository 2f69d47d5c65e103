---
says: >-
  An application has crashed since its node lost power, for a reason that no rule knows. It is reported with its last error, and those that
  were broken before are only warnings.
profile: v1.31
layout: shop
topology: 1+1
breaks:
  - {fault: workload.broken_by_teams}
  - {fault: workload.key_in_memory}
settle: 60
settings: {kuberevive_settle_seconds: 60}
finds: {workload.down: [m1]}
leaves: {workload.down: [m1]}
ends: refused
shows:
  - 'the\s+pod\s+ran\s+until\s+w1\s+went\s+down'
  - 'since\s+the\s+boot\s+of\s+w1:\s+the\s+ledger\s+is\s+sealed'
  - 'Verdict: 1 critical[^.]*\. 9 of 17 workloads run'
