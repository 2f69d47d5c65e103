---
bugfixes:
  - etcd - a snapshot without a checksum, or a member's database, that the run has not examined is only restored with the
    consent ``etcd.objects_unprotected``. The module ``etcd_quorum_restore`` skipped that consent and ``etcd.snapshot_damaged``.
  - pki - the control plane nodes are searched for copies of a lost key before a new one is made, also if ``pki.new_keys``
    was allowed in advance.
  - apiserver - encrypted records that were never read give "could not tell".
  - modules - a repair that is called as a module judges with the same facts as a recovery. It asks the pods, examines the
    files of etcd, searches for lost keys, proves the encryption keys, and opens the backup of ``kuberevive_backup_key``.
    ``boot_edit``, ``boot_restore`` and the ``encryption_*`` repairs work as their examples show.
    A module inspects every host of its play, and its option ``allow`` also counts for a second correction in its trial.
removed_features:
  - 'judge - ``show: findings`` and the results ``blind`` and ``hopeless`` are removed. Use ``show: diagnosis``, ``unknown`` and
    ``cannot_settle``.'
  - encryption_proof - the options ``host`` and ``do`` are removed. Use one task without them, or none, because ``judge``
    makes the proof itself.
minor_changes:
  - command - ``kuberevive diagnose --evidence FILE`` judges a saved evidence archive without the cluster, also one of 1.3.0.
    ``kuberevive diagnose --save-evidence`` (``kuberevive_save_evidence``) saves one.
  - evidence - the archive has the facts of every host and all that a diagnosis has read. ``evidence.yml`` therefore also asks
    the pods, and runs the site's own checks.
