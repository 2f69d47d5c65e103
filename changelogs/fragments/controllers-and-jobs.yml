---
minor_changes:
  - >-
    **Applications.** The new warning ``workload.job_failed`` names a Job that an outage has killed, and a CronJob that has not succeeded since.
    It stands below the database that its error names. For that, its filtered log is read.
  - >-
    **Applications.** ``kuberevive_required_workloads`` and ``kuberevive_accept`` take any kind, such as ``cronjob/erp/pgdump``,
    ``cluster/db/pg`` or ``virtualmachine/vm/erp``. A misspelt custom kind does not stop the run: a required one is reported as
    missing, and a finding says why an accepted one does not apply.
bugfixes:
  - >-
    **Applications.** An operator's database or a virtual machine is counted even without any pod, and so are its missing instances.
    One that is hibernated or halted is not, and a switchover is no finding.
  - "**Shutdown.** The record has Rollouts and other ReplicaSets without a Deployment, and the next recovery compares them."
