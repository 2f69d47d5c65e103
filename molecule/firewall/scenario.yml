says: >-
  A hardening profile closed the control plane's ports on all of its nodes, so that etcd has no leader. All data is there: nothing of etcd
  is changed, and with consent the ports are opened for the nodes of the cluster.
profile: current
breaks:
  - {fault: network.blocked}
settle: 30 # then every connection is known to be lost
allow: [network.open_ports]
finds:
  network.blocked: [m1, m2, m3]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.member_unreachable, network.kubelet_blocked]
steps:
  firewall_open: [m1, m2, m3]
also: [kubelet_backoff_reset, controller_backoff_reset, controller_restart, component_restart]
prove:
  - at: m2
    sh: |
      iptables -S INPUT | grep -q 'REJECT --reject-with icmp-host-prohibited'
      grep -q -- '-A INPUT -s 10.77.*/32 -p tcp -m multiport --dports .*2380.* -j ACCEPT' /etc/iptables/rules.v4
