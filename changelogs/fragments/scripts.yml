---
minor_changes:
  - >-
    **Scripts.** ``kuberevive --schema`` prints a JSON Schema of ``report.json``. The new field ``outcome`` of the report and of ``--json``
    tells a broken cluster from an unproven one and from wrong input. ``docs/scripts.md`` explains both.
  - >-
    **Scripts.** Each choice and each next step in ``report.json`` has ``argv``, its command as an argument list with bound consents.
    ``done[].given_consent`` names the consent on which a repair has relied.
bugfixes:
  - "**Reports.** ``findings[].consent`` in ``report.json`` names the consent of every repair that asks for one, and ``undecided`` has ``choices``."
  - >-
    **Runbooks.** The commands that confirm a cause say when they need a control plane node, and find ``etcdctl`` in etcd's container.
    Those for etcd's log leave out the warnings that Kuberevive's own requests cause.
