says: |
  A worker is in the wrong VLAN. It reaches neither the other nodes nor the load balancer, but the operator can log in, and its database
  still writes. node.reconnected or a reboot ends it.
nodes: [w2]
steps:
  - sh: |
      iptables -w -t raw -I PREROUTING -i eth0 ! -s "${2%.*}.1" -m comment --comment switch -j DROP
      iptables -w -t mangle -I POSTROUTING -o eth0 ! -d "${2%.*}.1" -m comment --comment switch -j DROP
