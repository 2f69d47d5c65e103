says: |
  A hardening profile came with the last reboot: the firewall rejects what comes from other machines to the ports of the control plane.
nodes: [m1, m2, m3]
steps:
  - sh: |
      rule='INPUT ! -i lo -p tcp -m multiport --dports 2379,2380,6443,10250 -j REJECT --reject-with icmp-host-prohibited'
      iptables -w 10 -I $rule
      mkdir -p /etc/iptables
      printf '%s\n' '*filter' ':INPUT ACCEPT [0:0]' "-A $rule" COMMIT >/etc/iptables/rules.v4
