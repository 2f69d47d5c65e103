says: quorum-databases on Kubernetes 1.20 with Docker and etcd 3.4.
like: quorum-databases
profile: legacy
