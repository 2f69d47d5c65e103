says: >-
  --data-dir of the only etcd member is in no volume of its pod, so it runs as a new, empty cluster. That is critical whatever the age of the
  CA, and no kubelet is registered with that cluster.
profile: v1.34
topology: 1+1
breaks:
  - {fault: etcd.data_dir_unmounted}
settle: 60
finds:
  etcd.data_not_kept: [m1]
evidence:
  etcd.data_not_kept: /var/lib/etcd-restored on the node has etcd data
follows: [etcd.cluster_empty, "node.*"]
ends: refused
prove:
  - {at: m1, sh: "[ -s /var/lib/etcd/member/snap/db ] && [ -s /var/lib/etcd-restored/member/snap/db ]"}
  - {at: w1, sh: "pgrep -x web"}
everyday: false # only in make test-all: unit tests judge such a manifest and a young CA
