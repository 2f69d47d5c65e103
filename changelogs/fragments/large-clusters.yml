---
minor_changes:
  - >-
    Repairs work with gigabytes in etcd, and diagnoses with thousands of Nodes, roles and signing requests. Long work shows its progress, and
    goes on while it makes some. ``docs/limits.md`` has all limits.
  - >-
    New variables: ``kuberevive_time_factor`` multiplies all time limits, ``kuberevive_fresh_snapshot`` names an etcd snapshot of your own, and
    ``kuberevive_etcd_compare`` compares the data of the etcd members at any size.
  - >-
    Large etcd members are also compared in ``recover-power-loss.yml``, and within a day after a member has started. If that cannot be
    finished, the cluster is not proven healthy, and the exit code is 2.
  - A damaged etcd member with more than 1 GiB of data is replaced without consent, too, if the quorum has its history.
bugfixes:
  - >-
    What could not be read completely or in time (a list of the API, a hash, a snapshot, an etcd database) is reported as such. It no longer
    counts as missing, healthy or damaged.
  - >-
    Healthy clusters are no longer reported as broken if their patch release has other default roles, or if etcd has authentication enabled or no
    JSON gateway.
  - The kubelet no longer kills etcd during a long defragmentation, and a full disk is cleaned up far enough for a new etcd member.
  - A recreated ``admin.conf`` gets the group that has rights in the cluster, whichever version of kubeadm is installed.
  - A restarted scheduler or controller manager that logs ``Unauthorized`` no longer counts as repaired.
  - Diagnoses are correct on machines with memory pages of 64 KiB, and find the latest errors in the logs of systemd before 254.
