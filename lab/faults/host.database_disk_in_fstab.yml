says: |
  Nothing is broken: the disk of host.database_on_own_disk gets its line in fstab, and the kubelet waits for that mount.
nodes: [w1]
steps:
  - sh: |
      echo '/srv/disks/pgdata.img /mnt/pgdata ext4 loop,nofail,x-systemd.after=systemd-tmpfiles-setup.service 0 0' >>/etc/fstab
      mkdir -p /etc/systemd/system/kubelet.service.d
      printf '[Unit]\nRequiresMountsFor=/mnt/pgdata\n' >/etc/systemd/system/kubelet.service.d/20-pgdata.conf
      systemctl daemon-reload
      sync
