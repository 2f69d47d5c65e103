says: >-
  The rule that closes the ports of a worker is not in the first chain of iptables, but in one that it leads to. With consent the ports
  are opened, and that chain stays as it is.
profile: v1.34
topology: 1+1
breaks:
  - {fault: network.blocked_by_chain}
allow: [network.open_ports]
finds:
  network.kubelet_blocked: [w1]
steps:
  firewall_allow: [w1]
dormant: # the API server keeps its connection to the kubelet, which the firewall lets pass
  network.kubelet_blocked: ss -K dport = :10250 || true
prove:
  - at: w1
    sh: iptables -S OUTSIDE | grep -q REJECT && iptables -S INPUT | sed -n 2p | grep -q 'dports 10250 -j ACCEPT'
