says: quorum-of-five on Kubernetes 1.20 with Docker and etcd 3.4.
like: quorum-of-five
profile: legacy
