says: The database of etcd has reached the default quota of 2 GiB.
like: etcd-no-space
topology: 1+0
breaks:
  - {fault: etcd.default_quota_reached}
prove:
  - {at: m1, sh: "[ $(stat -c %s /var/lib/etcd/member/snap/db) -lt 100000000 ]"}
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
