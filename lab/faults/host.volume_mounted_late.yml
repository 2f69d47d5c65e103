says: |
  After a power cut, the check of a database's disk takes long. The kubelet does not wait for it, so the database starts on the empty
  directory and takes an order. Then the disk is mounted over that directory.
nodes: [w1]
steps:
  - fault: host.database_on_own_disk
  - sh: sync
  - power: cut
  - power: "on"
  - sh: |
      until [ -e /mnt/pgdata/orders ] && pid=$(pgrep -xf 'sleep 86400'); do sleep 1; done
      echo 31 >>"/proc/$pid/root/data/orders"
      echo '/srv/disks/pgdata.img /mnt/pgdata ext4 loop,nofail 0 0' >>/etc/fstab
      systemctl daemon-reload
      mountpoint -q /mnt/pgdata || mount /mnt/pgdata
