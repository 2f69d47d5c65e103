says: A new cluster of Kubernetes 1.37 with containerd 2 and etcd 3.7 gives no finding, and a repair leaves it as it is.
profile: v1.37
traceless: true
everyday: false # only in make test-all: it needs another profile
