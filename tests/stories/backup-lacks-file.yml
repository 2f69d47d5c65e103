says: >-
  Backups of a healthy cluster are interrupted, and made two at once; then the audit policy of its running API server is deleted, and
  no backup is proven any more. The steps are in shared/repaired/test_making_backups.py.
profile: v1.31
topology: "1+1"
encryption: aescbc
backup: [apiserver.audited]
