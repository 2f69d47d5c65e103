---
breaking_changes:
  - >-
    A relative path in the inventory, its ``group_vars`` or its ``host_vars`` now starts from the inventory's directory, not from the current
    one. This applies to ``kuberevive_report_dir``, ``kuberevive_backup``, ``kuberevive_backup_recipients``, ``kuberevive_backup_key`` and
    ``kuberevive_kubeconfig``. If you start runs in another directory than the inventory's, make such a path absolute. Paths given with ``-e``
    are unchanged.
  - >-
    If the inventory that ``ansible.cfg`` names has ``kuberevive_*`` variables and lists the address that you give to ``kuberevive``, the command
    now uses that inventory and its settings, and says so. To have the nodes found from the address instead, start it in another directory.
minor_changes:
  - make-inventory - ``-o DIRECTORY/`` also writes ``ansible.cfg`` and a settings file. In that directory, commands need neither an address nor ``-i``.
  - The command's ``-i`` and the ``clusters_dir`` of scheduled jobs take such a directory.
  - backup - without ``kuberevive_backup_recipients``, it uses ``kuberevive-backup.key.pub`` in the current directory, unless other users can write there.
  - If the file that ``kuberevive_backup_key`` names in the inventory is not on the control machine, a repair warns and goes on without the backup.
  - "``diagnose --evidence`` writes its reports into the ``kuberevive_report_dir`` of the inventory, and accepts ``-i`` for that."
  - In your own playbook, a role prints what it found, refused and did. With Ansible's default output, each repair says what it changed.
  - The lookup ``kuberevive.cluster.place`` returns a setting's path as the playbooks use it.
  - Templates in your own checks can use ``hostvars``.
bugfixes:
  - A setting with a template such as ``{{ inventory_dir }}`` no longer fails in the first play, which runs on localhost.
  - The command no longer drops the consents of a group other than ``all`` after a yes at a prompt.
  - list-backups - finds ``kuberevive_backup`` if the first host of the inventory is no node, and with ``--limit``.
  - make-inventory - a node that is given by its name is no longer listed twice.
  - The playbooks, except ``schedule-renewal``, no longer cause a deprecation warning of ansible-core 2.16.20.
