---
minor_changes:
  - >-
    A refusal that needs a consent lists your choices side by side, in the report, at the prompt and on the page. Each
    choice says what it loses, keeps, risks and needs, and has its own command. The last one is to do nothing, with what
    then stays broken. ``report.json`` has them as ``choices`` in ``refused``, ``steps`` and ``done``.
  - >-
    The prompt for a restore of etcd offers the newest known backup, with its time and whether a test restore has proven
    it. It names the objects of your applications before those of Kubernetes, and says that a salvage loses nothing only
    if the database and the write-ahead log of the only member are complete.
  - >-
    The plan of ``fix-apiserver-probes`` says what its repair leaves open, and offers ``kuberevive_anonymous_auth=true``
    as the other way.
  - >-
    If etcd has no quorum, ``restore-etcd`` with the consent ``backup.restore=TIME`` returns to that backup even if a node
    has newer data. ``recover`` still prefers newer data that is whole.
breaking_changes:
  - >-
    In ``report.json``, ``refused[].reason`` no longer says what a restore loses or how to name a backup. If a script of
    yours shows a refusal to a person, also show ``refused[].choices``.
  - >-
    The prompt for a consent ends with ``Allow A? Type yes or no:``, with the letter of the choice, instead of ``Allow it?``.
    If a script of yours answers it, wait for ``Type yes or no:``.
bugfixes:
  - >-
    The link of a finding leads to the runbook of the error that was seen. A damaged etcd database (``Page expected to
    be``) led to the page about ``tocommit is out of range``.
