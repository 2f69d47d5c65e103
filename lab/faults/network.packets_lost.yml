---
says: |
  A hardening script has left three faults behind each other: a blackhole route for the pods of the first node, a rule that rejects all
  forwarded packets and is saved for the next boot, and an empty NAT table. The node is Ready, and its pods reach nothing.
nodes: [w1]
steps:
  - sh: |
      # kube-proxy writes its rules again when an endpoint changes, so wait for both pods of CoreDNS.
      for _ in $(seq 50); do iptables -w 10 -t nat -S | grep -q "kube-dns.*probability" && break; sleep 2; done
      ip route replace blackhole 10.244.0.0/24
      iptables -w 10 -I FORWARD -j REJECT
      mkdir -p /etc/iptables
      printf '%s\n' '*filter' '-A FORWARD -j REJECT' COMMIT >/etc/iptables/rules.v4
      iptables -w 10 -t nat -F
