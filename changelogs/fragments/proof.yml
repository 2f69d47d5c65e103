---
bugfixes:
  - network policies - a policy excuses a failed question only if its rules can deny that question, so a global policy that allows
    everything no longer makes a node without a pod network healthy.
  - network policies - Calico's policies in ``projectcalico.org/v3`` and ClusterNetworkPolicies are read, so what they deny is no
    longer a critical finding.
  - verdict - a node whose pods get no answer or cannot be asked, a function that is excused and works nowhere, and a run in which no canary
    pod starts are ``not_proven`` (exit code 2) and no longer ``healthy``.
  - canaries - the pod of a killed run is also deleted if it was never scheduled.
minor_changes:
  - network policies - after an excused failure, pods that no policy selects are asked.
  - report - the table of functions names the nodes on which a function is not proven; report.json has them in ``excused`` and ``unproven``.
