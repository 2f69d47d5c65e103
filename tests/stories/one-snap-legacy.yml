says: one-master-snap on Kubernetes 1.20 with Docker and etcd 3.4.
like: one-master-snap
profile: legacy
