---
bugfixes:
  - "**Volumes.** An empty directory no longer stops a kubelet or refuses a recovery. A mount only counts as missing if ``/etc/fstab``, a mount unit
    or a ZFS dataset expects it at the volume's path, or if the last healthy run has seen it. A path that the node has lost is read from etcd or the API."
  - "**Waits.** An open problem of one node no longer ends the wait for the other nodes, their health tests or their applications."
  - "**Slow nodes.** A container runtime, kubelet, etcd member or API server that answers too late on an overloaded node gives \"could not tell\",
    and is not restarted."
  - "**Free space.** Backups, snapshots, restores and copies no longer take a disk below the eviction thresholds of its kubelet."
  - "**Full disks.** A disk is full below 100 MB or 1,000 inodes, and no longer below 2 %. Above that, and for gigabytes of an application's
    files, the run asks for ``host.delete_files``."
