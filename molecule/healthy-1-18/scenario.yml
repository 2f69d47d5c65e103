says: A new cluster of Kubernetes 1.18 with Docker and etcd 3.4 gives no finding, and a repair leaves it as it is.
profile: v1.18
traceless: true
everyday: false # only in make test-all: it needs another profile
