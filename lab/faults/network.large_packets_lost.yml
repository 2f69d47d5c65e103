---
says: The way to a worker drops the packets of pods that have more than 1,400 bytes, and tells nobody. Small ones pass, and large answers hang.
nodes: [w1]
steps:
  - sh: iptables -w 10 -t raw -I PREROUTING -i eth0 -s 10.244.0.0/16 -m length --length 1401:65535 -j DROP
