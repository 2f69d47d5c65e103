says: The power loss of compound-current on Kubernetes 1.18 with Docker and etcd 3.4.
like: compound-legacy
profile: v1.18
healthy_first: true
