---
minor_changes:
  - >-
    On a node with a problem, the report shows what changed shortly before: files, packages and boots, with a short diff against the last
    configuration that worked, a backup or a healthy peer. Secrets stay on the node. ``report.html`` has a timeline, and ``report.json``
    the new key ``changes``.
  - The module ``judge`` now connects to nodes with a problem, and to a peer of each, to read their configuration. It changes nothing there.
