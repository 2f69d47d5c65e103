says: |
  Nothing is broken: a firewall drops all connections that do not come from the network of the nodes or from pods.
nodes: [all]
steps:
  - sh: |
      iptables -A INPUT -i lo -j ACCEPT
      iptables -A INPUT -s "${2%.*}.0/24,10.244.0.0/16,10.96.0.0/12" -j ACCEPT
      iptables -P INPUT DROP
