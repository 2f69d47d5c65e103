---
minor_changes:
  - >-
    ``schedule-renewal`` installs ``kuberevive-run``: scheduled jobs for many clusters, with metrics and notifications.
  - >-
    Alert rules for Prometheus, for clusters and for scheduled jobs.
  - >-
    Filters for playbooks: ``findings``, ``certificates``, ``manifest_flags``, ``initial_cluster``.
