---
minor_changes:
  - >-
    **Speed.** ``--help``, ``--version`` and a mistyped command answer without loading Ansible's command line or the checks.
  - >-
    **Backups.** With a backup key, a diagnosis and a recovery that has nothing to repair only read the archive's index. They still notice an
    archive that is cut off, but may miss an altered byte: ``verify-backup`` finds that. A repair still verifies the whole archive first.
    A total restore decrypts the snapshot twice instead of three times.
