---
says: A rule on one node drops all connections to its NodePorts.
nodes: [w1]
steps:
  - sh: iptables -w 10 -t raw -I PREROUTING -d "$2" -p tcp --dport 30000:32767 -j DROP
