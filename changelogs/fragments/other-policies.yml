---
minor_changes:
  - network policies - only the rules of a NetworkPolicy are evaluated. A policy of Calico, Cilium or Antrea, or a cluster-wide policy of
    Kubernetes, may deny every test of a pod that it selects. If it selects all pods, a failed test is "not proven" and no longer a finding.
