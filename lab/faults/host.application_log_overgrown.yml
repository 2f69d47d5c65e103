---
says: |
  The log that has put the node under DiskPressure is that of a shop, whose pod the kubelet has evicted. Nobody knows whether its
  orders are stored anywhere else.
nodes: [w1]
steps:
  - fault: host.log_overgrown
  - sh: mkdir -p /var/log/shop && mv /var/log/fluentd.log /var/log/shop/orders.log
