---
says: >-
  A policy denies everything to the pods that a worker asks first. That is no finding, and no proof either: a diagnosis
  is healthy because it then asks the one pod there that no policy selects.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: network.policy_enforced}
