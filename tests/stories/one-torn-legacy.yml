says: one-master-torn on Kubernetes 1.20 with Docker and etcd 3.4.
like: one-master-torn
profile: legacy
