---
says: |
  The kubelet of a worker gives pods a DNS address that nobody has, and a rule of its firewall drops the DNS questions of its pods. The
  wrong address hides the rule.
nodes: [w1]
steps:
  - sh: |
      pods=$(grep -o '10\.244\.[0-9]*\.0/24' /etc/cni/net.d/10-lab.conflist | head -n 1)
      iptables -I FORWARD -s "$pods" -p udp --dport 53 -j DROP
  - {fault: kubelet.cluster_dns_wrong, nodes: [w1]}
  - nodes: [m1]
    sh: kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop delete pods --all --grace-period=1
