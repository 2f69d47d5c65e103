---
says: |
  A database dump has left seven percent of the disk, and logs that were rotated long ago have taken the rest, to the last byte.
  Without these logs, the node can write again, but its disk stays low. The kubelet is down, and so deletes no images.
nodes: [w1]
steps:
  - sh: systemctl stop kubelet.service
  - fault: host.disk_low
  - sh: |
      set -- $(df -Pk / | awk 'NR == 2 { print $4 }')
      for n in 1 2 3 4 5 6 7 8; do fallocate -l "$(($1 / 8 - 64))K" /var/log/daemon.log.$n; done
      dd if=/dev/zero of=/var/log/daemon.log.9 bs=1M 2>/dev/null || true
      dd if=/dev/zero of=/var/log/daemon.log.10 bs=4k 2>/dev/null || true
      touch -d '9 days ago' /var/log/daemon.log.*
