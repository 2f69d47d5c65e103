says: |
  A firewall script came back with the last reboot. It has a chain of its own, which lets in nothing but SSH; the first chain of iptables
  only leads there.
nodes: [w1]
steps:
  - sh: |
      iptables -w 10 -N OUTSIDE
      iptables -w 10 -A OUTSIDE -i lo -j ACCEPT
      iptables -w 10 -A OUTSIDE -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
      iptables -w 10 -A OUTSIDE -p tcp --dport 22 -j ACCEPT
      iptables -w 10 -A OUTSIDE -j REJECT --reject-with icmp-host-prohibited
      iptables -w 10 -I INPUT 1 -j OUTSIDE
