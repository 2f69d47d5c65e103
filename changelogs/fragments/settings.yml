---
breaking_changes:
  - >-
    **A setting that would have no effect stops the run.** That is one in a file that Ansible does not load, such as ``group_vars/all.yml`` beside
    ``group_vars/all/``; one with two values for the same group or host; one that reaches no node; a misspelt name of the
    required workloads, URLs or checks; and a host with two addresses. Run ``kuberevive diagnose`` for each cluster and ``kuberevive-run --validate
    JOB`` for each job, and correct the lines that they name.
  - >-
    **A path with a variable of the shell is refused,** such as ``kuberevive_backup: $HOME/backups``. Write ``~``. If you have a directory named
    ``$HOME`` beside your inventory, move its backups and reports to the new place.
bugfixes:
  - "**On a terminal,** ``recover`` offers to wait for machines, a cluster or an application that are still starting."
  - >-
    **Logins.** For an unknown or changed SSH host key, a refused login or missing root rights, the next step names the remedy instead of the node's
    console. ``make-inventory`` names ``--accept-host-keys``, and its inventory is readable by the user of the scheduled jobs, unless its SSH options
    may contain a password.
  - "**Required URLs** that are joined by ``;`` or ``|`` are all requested. Two URLs in one entry of a list are refused."
  - >-
    **Values.** ``--back-on 2027-3-1``, ``hosts: [control_plane]`` in an accepted finding, and ``kuberevive_backup_keep_days: 30d`` are understood.
  - "**Backups.** ``list-backups`` tells a receipt that cannot be read from one that is missing."
  - "**Certificates.** A control character from a node becomes ``?`` in ``certificates.csv`` and in the metrics."
  - "``kuberevive --help`` starts faster."
