says: >-
  The mount of the database's volume has lost its FUSE daemon. It is unmounted while the kubelet is stopped, so the database never sees the
  empty mount point.
profile: v1.31
layout: shop
topology: 1+1
breaks:
  - {fault: kubelet.volume_mount_dead}
settle: 20
allow: [node.volume_stuck]
finds:
  kubelet.volume_stuck: [w1]
  host.mount_hangs: [w1]
follows: ["workload.*"]
steps:
  volume_release: [w1]
