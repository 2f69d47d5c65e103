---
minor_changes:
  - >-
    **Applications.** A workload that waits for another one, such as its database, stands below it, and the next step is about the
    database. So do a webhook whose pods crash, and a required URL. ``cause_object`` in ``report.json`` names that workload. If it would
    be no finding by itself, it gets the new finding ``workload.needed_down``.
  - >-
    **Applications.** The report gives the path of a crashing pod's volume on its node. Errors about a lock file or a damaged log lead to
    the new runbook "A database does not start after a cut".
  - "**Applications.** Errors are also found in logs in JSON, such as those of CloudNativePG."
bugfixes:
  - "**Applications.** Workloads that fail independently are separate problems, each with its own next step."
  - "**Applications.** After two boots within minutes, a failure is no longer blamed on the earlier one."
  - >-
    **Reports.** Workloads are no longer counted as nodes. A failure of DNS alone is no longer headed "pods cannot reach other pods", and a
    run that has started test pods no longer says that it started none. The restore of a snapshot no longer calls old versions "keys".
