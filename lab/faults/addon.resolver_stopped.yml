---
says: The resolver of network.functions_used, to which CoreDNS forwards, has stopped.
nodes: [w1]
steps:
  - sh: systemctl stop resolver
