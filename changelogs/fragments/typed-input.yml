---
breaking_changes:
  - >-
    A run stops with exit code 2, the file and the line if Ansible has read only a part of an inventory or of a ``kuberevive_*`` variable
    (docs/playbooks.md lists the cases). It went on with the rest, and could call half a cluster healthy. Correct the line. If the
    inventory is a directory, move other files out of it, or name its inventory files with ``-i``.
  - >-
    In the jobs file, a job's ``extra_vars`` and ``notify`` add to those of ``defaults`` instead of replacing them. Move entries that not
    all jobs should get from ``defaults`` to their jobs. ``010`` is ten; a repeated key and a time such as ``1:30`` are refused with their
    line. Run ``kuberevive-run --validate JOB`` after the upgrade.
  - >-
    Each item and each line of ``kuberevive_backup_recipients`` must be one whole key or a file of keys. Join an SSH key that is spread over
    several items of a list.
  - A host can have 200 site checks.
minor_changes:
  - >-
    Site checks take ``severity: Critical``, ``timeout: 30s``, ``roles: masters, workers``, ``roles: [control_plane]`` and keys without a
    value. Durations may have several units everywhere, such as ``1h30m``.
  - >-
    A warning names an accepted ``site.*`` finding that no check defines, a ``backup.remove=RUN`` that no node has, an unknown tag, and a
    group with nearly the name of a role.
  - "``kuberevive-run --validate`` starts Ansible, and so checks the inventory, the variables and the syntax of a site's playbook."
bugfixes:
  - >-
    A backup no longer drops a recipient that follows an SSH key, or is encrypted for a key in a comment. **Check that each recipient of
    earlier backups can open them.** A key of age may have a comment.
  - A backup without a recipient names the public key that an earlier ``kuberevive backup`` has left in the directory.
  - "``rollback`` of a run that no node has, or with an unknown name in ``kuberevive_undo``, ends with exit code 2 and the names that exist."
  - A site check whose command begins with ``!`` without quotes is refused. YAML dropped the ``!``, which inverted the check.
  - A job with a date in its ``extra_vars`` runs.
