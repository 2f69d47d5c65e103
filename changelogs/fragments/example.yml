---
minor_changes:
  - "``kuberevive diagnose --example`` diagnoses the recording of a test cluster after a power cut, without root, a cluster or a network."
