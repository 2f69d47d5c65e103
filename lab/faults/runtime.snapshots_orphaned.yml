says: |
  After a power loss, the database of containerd's snapshotter lacks its last changes, but their directories are there. Every new
  container fails with "failed to rename … file exists".
nodes: [m1]
steps:
  - power: "off"
  - sh: |
      cd /var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots
      last=$(ls | sort -n | tail -n 1)
      # The next number is higher than that by the snapshots that were removed since.
      for n in $(seq 30); do mkdir -p "$((last + n))/fs"; done
  - power: "on"
