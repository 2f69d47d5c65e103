---
bugfixes:
  - >-
    **Restores.** A restore of etcd from before a database's switchover let its operator promote the earlier primary
    without waiting for the present one to stop.
    The restore now first stops the servers that may have become the primary. If the earlier primary does not run, it needs the consent
    ``etcd.primary_outdated``, and if another server is on a node that cannot be inspected, ``etcd.pods_unseen``.
    A pod that a restore stops gets its grace period, up to four minutes.
  - >-
    **Shutdown.** The replicas of a database stop after its primary. A primary with synchronous replication could wait for them until it was killed.
  - >-
    **Applications.** A container that has failed once in an outage of the API no longer counts as a crash loop after it is ready again.
