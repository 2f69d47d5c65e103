---
bugfixes:
  - >-
    backup - an archive has all settings of the container runtime, keepalived, haproxy and nginx, and the files that they name, such as
    ``cri-base.json``, ``certs.d`` and check scripts. Make a new backup, because those of 1.1.0 lack them.
  - >-
    backup - a restore starts Kubespray's etcd for events again, empty. The proof names any other etcd of ``--etcd-servers-overrides``,
    and each file of settings that was left out.
  - backup - the trial of a snapshot above 2 GiB no longer exceeds the default quota of etcd.
  - etcd - backups and restores work if ``/var`` or the disk of etcd is mounted with ``noexec``.
