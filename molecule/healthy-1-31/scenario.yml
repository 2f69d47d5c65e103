says: healthy-current on Kubernetes 1.31 with containerd 1.6 and etcd 3.5.
like: healthy-current
profile: v1.31
everyday: true
