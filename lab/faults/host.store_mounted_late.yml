says: |
  After a power cut, the disk of containerd is only mounted when containerd runs, with a new database on the empty directory below the
  mount. A bind mount stands for the disk.
nodes: [w1]
steps:
  - power: "off"
  - sh: |
      mkdir -p /srv
      mv /var/lib/containerd /srv/containerd-disk
  - power: "on"
  - sh: |
      systemctl start containerd
      echo '/srv/containerd-disk /var/lib/containerd none bind 0 0' >>/etc/fstab
      systemctl daemon-reload
      mountpoint -q /var/lib/containerd || mount /var/lib/containerd
