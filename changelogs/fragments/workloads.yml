---
major_changes:
  - >-
    applications - every diagnosis and repair accounts for each Deployment, StatefulSet, DaemonSet and bare pod that does not run: since when,
    and whether the cluster, an outage or its own team is at fault. The verdict counts those that run, and a recovery waits for them while they make progress.
minor_changes:
  - applications - ``kuberevive_required_workloads`` and ``kuberevive_required_urls`` name what must work, and always decide the exit code.
  - inventory - an entry of ``kuberevive_accept`` can name ``workloads`` in place of ``hosts``.
breaking_changes:
  - >-
    applications - a workload that has been down since an outage, or because of its node, now gives exit code 2. To keep exit code 0, repair or
    delete it, or add its finding to ``kuberevive_accept``. ``workloads`` in report.json is also filled by a diagnosis, and counts bare pods.
bugfixes:
  - applications - a workload no longer counts as ready by a status that nobody updates, because its node or the controller manager is down.
