says: |
  Somebody freed the disk of a worker by deleting the unpacked layers of containerd, whose databases still list them, and rebooted. The
  node is Ready and its images are "present", but no container can be made.
nodes: [w1]
steps:
  - power: "off"
  - sh: rm -rf --one-file-system /var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots
  - power: "on"
