says: The power loss of compound-current on Kubernetes 1.37 with containerd 2 and etcd 3.7.
like: compound-current
profile: v1.37
healthy_first: true
