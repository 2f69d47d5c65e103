---
minor_changes:
  - >-
    Lost, removed and stuck members are replaced one at a time. Two runs never change members at the same time.
  - >-
    A member that lost its data is kept from starting until it is replaced, also by ``renew-certificates``.
  - >-
    The NOSPACE alarm is repaired: compact, defragment, disarm. The largest resources are listed, and the quota is
    raised with the consent ``etcd.quota_raise``.
  - >-
    A lost quorum is restored from the surviving member that ``etcd.quorum_restore=HOST`` names in ``kuberevive_allow``,
    or from the newest snapshot if no member has usable data (``etcd.snapshot_restore=HOST:PATH``).
  - >-
    Databases and snapshots are compared by their revision, read from the file. A damaged one is not offered again. A
    member whose unusable data has nothing that the others lack is replaced without consent.
  - >-
    Members whose data differs are found before etcd notices it. The CORRUPT alarm is disarmed if the members have the
    same data; one that differs from a majority, or belongs to another cluster, is replaced with the consent
    ``etcd.data_corrupt``.
  - >-
    Data that was rolled back, for example to a snapshot of the virtual machine, is reported, and so is what keeps a
    member with good data from starting: a port or a lock in use, a newer etcd, another owner (repaired).
  - >-
    A member that exits because its data differs from that of a peer is reported, and replaced with the consent
    ``etcd.data_inconsistent=HOST``.
  - >-
    A surviving member whose data has no namespace kube-system is not restored from.
  - >-
    ``rollback`` undoes a restore of etcd.
  - >-
    ``restore-etcd`` restores a snapshot on a running cluster, for example after a namespace was deleted by mistake.
  - >-
    ``host.gone=HOST`` continues without a control plane node that will never come back, even if most of them are lost.
  - >-
    What a lost control plane node leaves in the cluster is reported with the commands for its replacement, and its Node
    object is deleted with the consent ``node.gone=HOST``.
  - >-
    Kubelets are restarted after etcd was restored from older data, so that they see new pods (``node.cache_outdated``).
  - >-
    Frequent leader changes of etcd, kube-controller-manager and kube-scheduler are reported (``etcd.leader_unstable``,
    ``controllers.leader_unstable``).
  - >-
    A disk that is too slow for etcd, and controllers that repeatedly lose leader election, are reported.
  - >-
    A cluster whose etcd was started without its data is recognized as new and empty, although everything in it is
    healthy (``etcd.cluster_empty``).
  - >-
    Control plane nodes without etcd, external etcd, ``--wal-dir`` and other data paths are supported.
  - >-
    An emptied first control plane node is recognized even if its member has several peer URLs.
  - >-
    Free space is checked before data is copied.
  - >-
    A wrong owner of the data, a damaged WAL and a damaged database are also recognized in the wording of etcd 3.4.
  - >-
    The data of the members is also compared with etcd 3.4, whose gateway has no request for that.
  - >-
    Members that start during a run are compared, too. If the data could not be compared, the report says so.
  - >-
    Roles and Node objects are not reported as missing because the new, empty cluster of an emptied node lacks them.
  - >-
    A blocked peer port of the member that joined last is also found when the others have started without a quorum.
  - >-
    An answer of etcd is no longer lost when the next request fails.
  - >-
    A member that the inventory lacks prevents a restore of the quorum also if the survivor was restarted.
  - >-
    A firewall in front of a member that is replaced is opened in the same run.
  - >-
    With both alarms, CORRUPT is disarmed before etcd is compacted for NOSPACE.
  - >-
    Without a quorum, no API server is restarted to recreate roles.
  - >-
    If etcd runs as a user of its own, that user gets restored data, and the data directory of a replaced member.
  - >-
    The images of a held member are pinned, and copied from another node before a replacement or restore if they are missing.
bugfixes:
  - >-
    A damaged image of a held etcd member or of its API server is replaced. The hold used to hide it, so that each replacement failed.
