says: |
  As after a power loss, containerd's snapshotter has directories that its database does not know, and every new snapshot fails with
  "failed to rename … file exists". containerd would remove one with each attempt; an immutable file in each prevents that.
nodes: [m2]
steps:
  - sh: |
      cd /var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots
      last=$(ls | sort -n | tail -n 1)
      # The next number is higher than that by the snapshots that were removed since.
      for n in $(seq 30); do mkdir -p "$((last + n))/fs" && touch "$((last + n))/fs/x" && chattr +i "$((last + n))/fs/x"; done
      touch -d '10 minutes ago' $(seq "$((last + 1))" "$((last + 30))") # before the power loss
