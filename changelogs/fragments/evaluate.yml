---
bugfixes:
  - etcd - a snapshot without a checksum, or a member's database, that the run has not examined is only restored with the
    consent ``etcd.objects_unprotected``. The module ``etcd_quorum_restore`` skipped that consent and ``etcd.snapshot_damaged``.
  - pki - the control plane nodes are searched for copies of a lost key before a new one is made, also if ``pki.new_keys``
    was allowed in advance.
  - apiserver - encrypted records that were never read give "could not tell".
