---
says: |
  One of the pods of CoreDNS stays ready, but gets no question any more: a rule in its own network namespace drops them. Every second
  lookup times out.
nodes: [m1]
steps:
  - sh: nsenter -t "$(pgrep -xo coredns)" -n iptables -A INPUT -p udp --dport 53 -j DROP
