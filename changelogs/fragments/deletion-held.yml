---
minor_changes:
  - >-
    **Applications.** The new warning ``workload.deletion_held`` names the finalizer that keeps a deleted pod.
