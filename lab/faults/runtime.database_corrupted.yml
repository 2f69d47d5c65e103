says: |
  The power failed, and the disk had confirmed writes that it had not made yet: containerd's databases are torn, and it ends whenever it
  reads them. A copy of the application's image in /root/web.tar stands in for a registry.
nodes: [m2]
steps:
  - sh: ctr -n k8s.io images export /root/web.tar registry.k8s.io/kuberevive/web:1 && sync || true
  - power: "off"
  - sh: |
      for db in /var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db \
          /var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/metadata.db; do
          # All but the two pages that say where the others are.
          dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none
      done
  - power: "on"
