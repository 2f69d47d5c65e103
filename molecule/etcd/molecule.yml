---
# etcd has room again, but its alarm still refuses all writes.
scenario:
  name: etcd
