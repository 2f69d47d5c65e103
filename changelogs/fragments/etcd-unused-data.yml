---
bugfixes:
  - >-
    etcd - a member that started before its disk was mounted is reported as that (``etcd.data_not_kept``), and returns to its disk with
    that consent. It was taken for a cluster without data.
  - >-
    etcd - the nodes of a new, empty cluster are searched for snapshots, for data below a mount, and for etcd's unmounted disk.
    ``etcd.start_empty`` is neither offered nor honoured while such a directory or disk is found.
  - >-
    trials - after Ctrl-C, a kill or a lost connection, a diagnosis names the untested change (``host.trial_open``). The next recovery
    tests it, and takes it back unless it has helped; after a reboot or an hour, only with the consent ``host.trial_take_back``.
