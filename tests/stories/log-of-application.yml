---
like: evicted
says: >-
  The log of an application has put the only worker under DiskPressure. With consent it is emptied, and the security logs and the crash
  dump beside it stay.
breaks:
  - {fault: host.application_log_overgrown}
  - {fault: host.history_beside_log}
evidence:
  host.disk_full: /var/log/shop/orders.log
prove:
  - {at: w1, sh: "[ -f /var/log/shop/orders.log ] && [ ! -s /var/log/shop/orders.log ]"}
  - {at: w1, sh: sha256sum --quiet -c /root/history-beside-log}
