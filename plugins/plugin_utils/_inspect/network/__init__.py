"""Read whether a node can resolve and connect to the API server, other etcd members and kubelets."""
