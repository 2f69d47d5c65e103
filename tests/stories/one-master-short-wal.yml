says: >-
  The write-ahead log of the only etcd member ends before its database. etcd does not crash, but never serves. With consent, the cluster
  continues with the database file.
like: one-master
profile: v1.34
breaks:
  - {fault: etcd.wal_short}
evidence:
  etcd.member_data_lost: its write-ahead log ends at entry
