says: |
  The power failed, and the disk had confirmed writes that it had not made yet: on a control plane node, the database of the containerd
  below Docker is torn; on a worker, Docker's own database of networks.
nodes: [m1, w1]
steps:
  - power: "off"
  - sh: |
      db=/var/lib/docker/network/files/local-kv.db
      [ ! -e /etc/kubernetes/admin.conf ] || db=/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db
      # All but the two pages that say where the others are.
      dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none
  - power: "on"
