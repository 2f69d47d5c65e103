---
breaking_changes:
  - >-
    Backups - a backup is only proven if etcd and the API server of each master start from the archive alone, without a network, every kind is listed,
    and a majority of etcd's members has the snapshot's data. Otherwise it is stored as not proven, and the run ends with exit code 2. That now happens
    if a file that a flag names is gone, if another etcd stores more than events and leases, if a KMS plugin does not answer, or if no API server runs.
    Make one backup by hand after the upgrade, and correct what it names. The masters need ``unshare``, ``nsenter``, ``flock`` and memory for a second
    API server; with external etcd, a master also needs free space for twice the database.
  - >-
    Backups - ``list-backups`` shows those of earlier releases as ``etcd proven``. They are kept and used as before, but ``verify-backup`` only
    passes one after it has started an API server from it.
bugfixes:
  - Backups - the snapshot is never taken from a member whose data differs from that of the majority.
  - Backups - a backup that is not proven removes no proven one, and unproven ones are kept for as many days and weeks.
  - Backups - the files that the API server's admission and webhook configurations name are saved, also outside ``/etc``.
  - Backups - a note names the nodes of the cluster that are not in the inventory.
  - >-
    Backups - after Ctrl-C or a lost connection, the node ends the test restore and removes its copies of the database, and no archive is left
    without a receipt. A second backup waits for the first.
  - Backups - ``list-backups`` calls an archive that was cut off ``damaged``.
