says: >-
  The only etcd member started before its disk was mounted, and runs as a new, empty cluster on the directory below the mount. Nobody is told
  that the data is lost. etcd starts again on its disk, and the other copy stays below the mount.
profile: v1.31
topology: 1+1
breaks:
  - {fault: etcd.disk_mounted_late}
settle: 60
allow: [etcd.data_not_kept]
finds:
  etcd.data_not_kept: [m1]
evidence:
  etcd.data_not_kept: "nothing is lost: both copies are on the node"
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
  - {at: m1, sh: "[ /proc/$(pgrep -xo etcd)/root/var/lib/etcd/member -ef /srv/etcd-disk/member ]"}
  - {at: m1, sh: "unshare -m sh -c 'umount /var/lib/etcd && [ -s /var/lib/etcd/member/snap/db ]'"}
  - {at: w1, sh: "pgrep -x web"}
