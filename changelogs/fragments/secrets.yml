---
security_fixes:
  - >-
    **Passwords of applications** no longer reach the terminal, the reports, the notifications or the evidence. Of a pod's log and termination
    message, only known words, numbers and paths leave the node, without the values that the pod was given. The report names the ``kubectl logs``
    command for the whole line. The output of probes and hooks is dropped, also where events and the kubelet's log repeat it.
    Reports and evidence archives of earlier versions may have such passwords: check those that you have passed on.
  - >-
    **Logs of other teams.** A pod's log is only read if a critical finding is about it. So ``error`` in ``report.json`` only has the exit code
    of any other workload that crashes.
bugfixes:
  - >-
    **Evidence archives.** ``diagnose --evidence`` reads a plain ``.tar``, and does not count a host without facts as inspected. A small archive
    can no longer exhaust the memory or the processor: more than 2,000 hosts or six million values are refused, and long lines are cut.
