---
says: |
  Logs of one size have filled the disk, and their numbers do not tell their age: the oldest are 5, 1, 6 and 3. An application keeps
  older logs beside them. The kubelet is down, and so deletes no images.
nodes: [w1]
steps:
  - sh: |
      systemctl stop kubelet.service
      mkdir -p /var/log/payments
      for day in 10 11 12; do fallocate -l 40M /var/log/payments/transactions.log.2026-11-$day.gz; done
      touch -d '40 days ago' /var/log/payments/*
  - fault: host.disk_full
  - sh: |
      days=9
      for n in 5 1 6 3; do touch -c -d "$((days -= 1)) days ago" /var/log/vmware-$n.log; done
      ls /var/log/vmware-*.log >/run/logs-before
