says: The database of the only etcd member is older than its raft snapshot. With consent, the cluster continues with it.
like: one-master
breaks:
  - {fault: etcd.snapshot_file_missing}
