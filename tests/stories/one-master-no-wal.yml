says: The only control plane node has lost the write-ahead log of etcd. With consent, it continues with the database.
like: one-master-legacy
profile: current
