---
minor_changes:
  - >-
    **Speed.** ``recover --check`` of many healthy hosts takes about as long as a diagnosis. A recovery that can repair nothing reuses its
    first inspection while nothing is starting, and no longer waits for the timeout of an unreachable host again and again.
  - >-
    **Waits.** A recovery no longer waits for minutes for a StatefulSet whose log shows a deadlock. If it has repaired nothing, the same
    holds for an add-on whose configuration only you can correct.
  - >-
    **Modules.** ``node_info`` has the option ``all_hosts``.
bugfixes:
  - >-
    **Your own playbooks.** A connection variable of the play that is a template, such as ``ansible_user: "{{ admin }}"``, is now evaluated
    for each host that a task connects to.
