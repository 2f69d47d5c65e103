---
breaking_changes:
  - >-
    **Applications.** The pods of an operator now count as one workload with their controller's kind and name, such as ``cluster/db/pg``. If
    ``kuberevive_accept`` names such a pod, write the controller's ``NAMESPACE/NAME`` instead.
bugfixes:
  - >-
    **Applications.** A workload without a ready pod within a day of an outage is a finding, unless it was down before, or its template has
    changed. Other replicas, a restart, a late crash, a clock that was behind and an overdue rollout no longer excuse it. Without a proof,
    ``fault`` in ``report.json`` is ``unknown`` instead of ``own``; the new field ``proof`` has the reason for ``own``.
  - >-
    **Applications.** An operator's database, a virtual machine or a Rollout is counted, can be required, and is compared with the record of
    a shutdown. Its ended pod counts until it has a successor. Pods of Argo Workflows, Tekton and GitHub's ephemeral runners are left out, like those of Jobs.
  - "**Applications.** The first line of a report and the verdict name the workloads that have no ready pod, whatever the exit code."
  - "**Applications.** A StatefulSet whose first pod waits for a peer that ``OrderedReady`` does not create is a finding."
  - "**Applications.** A pod that is pinned to a node in ``kuberevive_expected_down`` does not count as a workload that is down."
