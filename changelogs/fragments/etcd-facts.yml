---
minor_changes:
  - >-
    The data of the etcd members is compared at any size: in ``recover-power-loss.yml``, within a day after a member has started, and with
    ``kuberevive_etcd_compare``. If a hash does not come then, the cluster is not proven healthy, and the exit code is 2.
  - A damaged etcd member with more than 1 GiB of data is replaced without consent, too, if the quorum has its history.
bugfixes:
  - >-
    The search of an etcd database for members, nodes and the CA goes on to the end of the file, and is no longer cut at 2,000 entries. If
    it cannot be finished, a restore is refused, and ``make-inventory.yml`` says that nodes may be missing.
  - The revision and the size of an etcd database are read correctly on machines with pages of 64 KiB, and if a meta page is damaged.
  - >-
    Healthy etcd members with authentication enabled, or without the JSON gateway, are no longer reported as broken. Checks and repairs
    that need the gateway say why they cannot use it.
  - >-
    If the password prompt of sudo is not recognized, as with sudo-rs on Ubuntu 25.10, the report names ``ansible_become_exe: sudo.ws``.
