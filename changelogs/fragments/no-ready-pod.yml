---
breaking_changes:
  - >-
    **Applications.** A workload that has lost all its ready pods is now ``workload.down`` with exit code 2, also if no outage is near. One that has
    never worked with its template is a warning. To keep exit code 0 for a workload that is down on purpose, scale it to zero, or add
    ``{code: workload.down, workloads: [NAMESPACE/NAME], reason: ...}`` to ``kuberevive_accept``.
  - >-
    **Applications.** A LoadBalancer Service for whose address nobody answers, or whose load balancer gives it no address, is
    ``workload.load_balancer_down`` with exit code 2. If that is on purpose, add this code to ``kuberevive_accept``.
minor_changes:
  - "**Applications.** A CronJob whose last run has failed is a warning also without an outage, with a line of its log and the path of its volume."
bugfixes:
  - >-
    **Webhooks.** A webhook that fails closed is now named if its certificate does not fit its ``caBundle``, or if its port is closed, also if it
    only guards custom resources.
  - "**Applications.** A pod that cannot pull its image after a boot is reported with the registry's error, and explains the webhook that it serves."
