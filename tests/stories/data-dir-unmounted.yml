says: >-
  --data-dir of the only etcd member is in no volume of its pod, so it runs as a new, empty cluster. No kubelet is registered with that
  cluster, both copies of the data are listed, and etcd returns to the one in its volume.
profile: v1.34
topology: 1+1
breaks:
  - {fault: etcd.data_dir_unmounted}
settle: 60
allow: [etcd.data_not_kept]
finds:
  etcd.data_not_kept: [m1]
evidence:
  etcd.data_not_kept: "/var/lib/etcd-restored/member/snap/db: revision"
follows: [etcd.cluster_empty, "node.*"]
steps:
  etcd_volume: [m1]
also:
  kubelet_start: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  kubelet_relist: [m1, w1]
  etcd_release: [m1]
prove:
  - {at: m1, sh: "[ -s /var/lib/etcd-restored/member/snap/db ]"}
  - {at: w1, sh: "pgrep -x web"}
