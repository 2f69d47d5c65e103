---
breaking_changes:
  - "**Renewals.** If nothing is wrong but workloads or required URLs that were down before it, ``renew-certificates`` now ends with exit code 0. Its
    ``state`` and the outcome of its job are then ``workload_down`` instead of ``broken``, and ``KubereviveJobFailed`` is silent. To keep hearing of that,
    load the new alert rules, which have ``KubereviveWorkloadDown``. If a job lists ``outcomes`` for its notification, add ``workload_down``."
minor_changes:
  - "**Applications.** Without a working API server, the report says from each node's container runtime which applications have running containers, and
    which have not. ``report.json`` has that in ``containers``."
bugfixes:
  - "**Applications.** The report says that a required URL answers, and not only that one fails. ``report.json`` has each result in ``urls``."
