says: >-
  After a power loss, containerd's snapshotter has directories that its database does not know, so no container starts on the only
  control plane node. They are moved away; the images stay.
profile: current
topology: 1+0
breaks:
  - {fault: runtime.snapshots_orphaned}
settle: 20 # the kubelet must have tried to start them
finds:
  runtime.snapshots_orphaned: [m1]
follows: ["apiserver.*", "controllers.*", "etcd.*", "node.*", "addon.*", kubelet.pods_stuck]
steps:
  snapshot_move: [m1]
also: [kubelet_backoff_reset, controller_backoff_reset, controller_restart]
everyday: false # only in make test-all: unit tests move the directories in three shells
