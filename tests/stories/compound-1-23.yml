says: The power loss of compound-current on Kubernetes 1.23 with Docker and etcd 3.5.
like: compound-legacy
profile: v1.23
healthy_first: true
