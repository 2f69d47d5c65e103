---
minor_changes:
  - >-
    diagnose - ``kuberevive_checks`` in the inventory adds your own checks, each a command or a pattern for a log. Their
    findings begin with ``site.``, and count in the reports, the exit code and the metrics.
