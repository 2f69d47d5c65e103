says: >-
  After a power cut, the disk of containerd is mounted when containerd already runs, so all images seem to be missing. None is copied:
  containerd is restarted with consent, and opens the store on its disk.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.store_mounted_late}
settle: 60
allow: [repair.apply=runtime_reopen]
finds:
  host.store_hidden: [w1]
follows: [runtime.image_missing, kubelet.pods_stuck, "node.*", "addon.*"]
steps:
  runtime_reopen: [w1]
undo: false # the restart is never undone
shows: ["RequiresMountsFor=/var/lib/containerd"]
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n shop rollout status deployment/web --timeout=60s"}
  - at: w1
    sh: |
      ! grep -q 'image ' /var/lib/kuberevive/*/journal || exit 1
      unshare -m sh -c 'umount -l /var/lib/containerd && test -s /var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db'
