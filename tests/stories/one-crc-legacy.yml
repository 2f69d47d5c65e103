says: one-master on Kubernetes 1.20 with Docker and etcd 3.4.
like: one-master
profile: legacy
removes: true
