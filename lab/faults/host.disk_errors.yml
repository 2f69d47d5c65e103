---
says: |
  The disk of /etc/kubernetes fails for some seconds, as a lost path to a storage server does. The kernel aborts the journal of ext4, and
  makes the file system read-only, although the table of mounts still says "rw". Needs a virtual machine.
nodes: [w1]
steps:
  - sh: |
      truncate -s 256M /var/settings.img
      loop=$(losetup --find --show /var/settings.img)
      dmsetup create settings --table "0 524288 linear $loop 0"
      mkfs.ext4 -q /dev/mapper/settings
      cp -a /etc/kubernetes /run/kubernetes.before
      mount -o errors=remount-ro /dev/mapper/settings /etc/kubernetes
      cp -a /run/kubernetes.before/. /etc/kubernetes
      sync -f /etc/kubernetes
      table() { dmsetup suspend --nolockfs settings && dmsetup load settings --table "0 524288 $1" && dmsetup resume settings; }
      table error
      for _ in 1 2 3; do touch /etc/kubernetes && sync -f /etc/kubernetes || :; done
      table "linear $loop 0"
      ! touch /etc/kubernetes/written
