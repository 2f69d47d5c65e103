says: A firewall rule drops the VXLAN port of flannel and Cilium. The node is Ready, and its pods reach no pod of another node.
nodes: [w1]
steps:
  - sh: iptables -w 10 -I INPUT -p udp --dport 8472 -j DROP
