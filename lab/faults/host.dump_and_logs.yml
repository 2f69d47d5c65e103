---
says: |
  A database dump has left seven percent of the disk, and logs that were rotated long ago have taken the rest. Without these logs, the
  node can write again, but its disk stays low.
nodes: [w1]
steps:
  - fault: host.disk_low
  - sh: |
      set -- $(df -Pk / | awk 'NR == 2 { print $4 }')
      for n in 1 2 3 4 5 6 7 8; do fallocate -l "$((($1 - 20480) / 8))K" /var/log/daemon.log.$n; done
      touch -d '9 days ago' /var/log/daemon.log.[1-8]
