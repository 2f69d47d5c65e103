---
kind: go
packages:
  etcd: go.etcd.io/etcd/server/v3
  etcdctl: go.etcd.io/etcd/etcdctl/v3
  etcdutl: go.etcd.io/etcd/etcdutl/v3
images:
  etcd: [etcd, etcdctl, etcdutl]
