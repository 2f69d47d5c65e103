---
says: |
  A worker has long had a rule that keeps its pods from SSH, etcd and the kubelets. A new rule before that one drops all forwarded TCP
  packets to high ports. The node is Ready, and its pods reach neither other pods nor the API.
nodes: [w1]
steps:
  - sh: |
      iptables -w 10 -I FORWARD -s 10.244.0.0/16 -p tcp -m multiport --dports 22,2379,10250 -j DROP
      iptables -w 10 -I FORWARD -p tcp --dport 1024:65535 -j DROP
