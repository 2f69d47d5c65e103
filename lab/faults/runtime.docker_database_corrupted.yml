says: |
  The power failed, and the disk had confirmed writes that it had not made yet: Docker's database of networks is torn, and on a control
  plane node also that of the containerd below Docker.
nodes: [m1, w1]
steps:
  - power: "off"
  - sh: |
      set -- /var/lib/docker/network/files/local-kv.db
      [ ! -e /etc/kubernetes/admin.conf ] || set -- "$1" /var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db
      for db; do
          # All but the two pages that say where the others are.
          dd if=/dev/zero of=$db bs=4096 seek=2 count=$(($(stat -c %s $db) / 4096 - 2)) conv=notrunc status=none
      done
  - power: "on"
