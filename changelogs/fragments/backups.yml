---
major_changes:
  - "``backup.yml`` makes an encrypted backup of etcd and of the files of each host, in a directory or in S3, and proves it with a trial etcd.
    ``list-backups.yml`` and ``verify-backup.yml`` go with it. ``scheduled_renewal_backup`` adds a daily job, with a metric and an alert."
  - With ``kuberevive_backup_key``, repairs take lost keys, manifests, settings and, with consent, the data of etcd from that backup.
    ``restore-cluster.yml`` restores a cluster that has lost all its control plane machines.
  - With the consent ``node.rebuild=HOST``, a worker, master or etcd host that was reset or installed again joins the cluster again.
minor_changes:
  - A diagnosis says when the last proven backup was made.
  - The Python package pyrage is a new dependency. Only backups need it.
