says: |
  After a power cut, the disk of a database's local volume does not come up. fstab has the option nofail, so the worker boots with an empty
  directory in its place. Its kubelet is disabled.
nodes: [w1]
steps:
  - fault: host.database_on_own_disk
  - sh: |
      echo 'UUID=6d1c0f0e-51a7-4c57-9d55-0b6c5f3e7a11 /mnt/pgdata ext4 nofail,x-systemd.device-timeout=1s 0 2' >>/etc/fstab
      systemctl -q disable kubelet
      sync
  - power: cut
  - power: "on"
