---
bugfixes:
  - "**Upgrades.** A manifest from a backup, a peer or an earlier copy no longer starts an etcd or an API server of an older minor version
    than the one that has written the data. That could happen with a backup from before an upgrade that had not reached the kubelet."
