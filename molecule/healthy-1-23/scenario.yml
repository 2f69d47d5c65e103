says: A new cluster of Kubernetes 1.23 with Docker and etcd 3.5 gives no finding, and a repair leaves it as it is.
profile: v1.23
traceless: true
everyday: false # only in make test-all: it needs another profile
