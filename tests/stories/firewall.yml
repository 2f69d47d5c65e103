says: >-
  A hardening profile closed the control plane's ports on all of its nodes, so that etcd has no leader. All data is there: nothing of etcd
  is changed, and with consent the ports are opened for the nodes of the cluster, and then the API server for its pods.
profile: current
breaks:
  - {fault: network.blocked}
settle: 30 # then every connection is known to be lost
allow: [network.open_ports, network.open_path]
finds:
  network.blocked: [m1, m2, m3]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.member_unreachable, network.kubelet_blocked]
steps:
  firewall_allow: [m1, m2, m3]
# --check cannot predict packet_path: no pod can be listed while no API server works.
also:
  packet_path: [m1, m2, m3, w1]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
shows: ['/etc/iptables/rules\.v4:\d']
dormant:
  network.blocked: sleep 30 # then every connection is known to be lost
prove:
  - at: m2
    sh: |
      iptables -S | grep -q 'REJECT --reject-with icmp-host-prohibited'
      grep -q -- '-A INPUT -s 10.77.*/32 -p tcp -m multiport --dports .*2380.* -j ACCEPT' /etc/iptables/rules.v4
      iptables -S | grep -q -- '-A KUBEREVIVE-.* -s 10.244.* --dport 6443 .*-j RETURN'
