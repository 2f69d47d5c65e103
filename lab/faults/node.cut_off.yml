says: |
  The switch of a worker has failed. It reaches neither the other nodes nor the operator, but its pods keep running, and its storage has a
  network of its own: its database still writes. node.reconnected or a reboot ends it.
nodes: [w2]
steps:
  - sh: |
      iptables -w -t raw -I PREROUTING -i eth0 -m comment --comment switch -j DROP
      iptables -w -t mangle -I POSTROUTING -o eth0 -m comment --comment switch -j DROP
