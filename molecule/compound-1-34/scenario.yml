says: The power loss of compound-current on Kubernetes 1.34 with containerd 2 and etcd 3.6.
like: compound-current
profile: v1.34
everyday: false # only in make test-all: it needs another profile
