---
major_changes:
  - >-
    ``pip install``, pipx and uv install the collection, Ansible, ``kuberevive-run`` and the new command ``kuberevive``.
    ``kuberevive diagnose root@HOST`` finds the other nodes by itself. On a terminal, ``kuberevive recover`` shows its plan and asks first.
minor_changes:
  - >-
    Variables can be written as text, such as ``-e kuberevive_allow=a,b`` or ``-e kuberevive_renew_within=90d``. A value that cannot be
    read stops the run at its start. A misspelt variable or consent is named, with the right one.
  - The wheel ``kuberevive`` replaces the wheel ``kuberevive_run``. Uninstall that one first, because both contain ``kuberevive-run``.
