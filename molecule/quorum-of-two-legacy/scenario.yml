says: quorum-of-two on Kubernetes 1.20 with Docker and etcd 3.4, where the survivor was a follower.
like: quorum-of-two
profile: legacy
breaks:
  - {fault: etcd.leader_moved, at: [m2]}
  - {fault: etcd.wal_corrupted, at: [m2]}
prove:
  - {at: m2, sh: "cd /var/lib/kuberevive/*/etcd-copy/m2-* && sha256sum -c SHA256SUMS && grep 'commit index [0-9]' README"}
