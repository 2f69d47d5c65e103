---
minor_changes:
  - backup - on a terminal, ``kuberevive backup`` offers to make the key.
  - backup - the question before a restore names other plausible backups, such as the last one before a mass deletion.
  - etcd - the consent ``etcd.start_empty`` includes CoreDNS and kube-proxy.
bugfixes:
  - >-
    backup - a restore drill or a clone in the same location does not remove or replace the backups of the original.
    Backups of 1.1.0 do not record their machines, so they stay until you delete them.
  - backup - S3 uploads have the checksums that Object Lock needs, and parts of equal size.
  - backup - ``kuberevive list-backups`` needs no inventory.
  - report - if a repair lacks a backup, the next step is the command that restores it.
  - command - on a terminal, it asks for a consent even if no other repair is due.
