---
minor_changes:
  - >-
    etcd - if a salvage loses any change, all volumes get the reclaim policy ``Retain``. The label
    ``kuberevive-reclaim-policy`` has the earlier policy of those whose claim is not lost.
  - >-
    etcd - a restore after which Kubernetes may delete objects, for example because their key is missing, needs the
    further consent ``etcd.objects_unprotected``.
bugfixes:
  - etcd - a salvage also keeps encrypted volumes and workloads from being deleted (aescbc, aesgcm, secretbox, KMS).
  - etcd - a salvage replaces a value that does not parse with its copy in the log, or lists it as a loss.
  - etcd - a salvage reports the losses behind the end of a write-ahead log that is cut off.
  - etcd - a snapshot without a checksum is examined for damage before it replaces the data of a running cluster.
  - etcd - the zeros in the bitmap of Service addresses no longer make a whole database or snapshot look damaged.
