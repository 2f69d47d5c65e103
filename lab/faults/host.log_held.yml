---
says: |
  The log that has put the node under DiskPressure is open in a program that is no log shipper.
nodes: [w1]
steps:
  - fault: host.log_overgrown
  - sh: systemd-run --unit holder sh -c 'exec sleep 1d >>/var/log/fluentd.log'
