says: |
  As after a power loss, containerd's snapshotter has directories that its database does not know. Until containerd removes another
  snapshot, and these with it, every import fails with "failed to rename … file exists".
nodes: [m2]
steps:
  - sh: |
      cd /var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots
      last=$(ls | sort -n | tail -n 1)
      # The next number is higher than that by the snapshots that were removed since.
      for n in $(seq 30); do mkdir -p "$((last + n))/fs"; done
