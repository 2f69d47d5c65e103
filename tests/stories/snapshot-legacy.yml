says: snapshot on Kubernetes 1.20 with Docker and etcd 3.4.
like: snapshot
profile: legacy
