says: >-
  A worker is Ready, and the control plane cannot connect to its kubelet: kubectl logs and exec fail. With consent its port is opened in
  nftables, also for the next boot.
profile: current
topology: 1+1
breaks:
  - {fault: network.kubelet_blocked}
allow: [network.open_ports]
finds:
  network.kubelet_blocked: [w1]
evidence:
  network.kubelet_blocked: nftables is active on w1
steps:
  firewall_allow: [w1]
dormant: # the API server keeps its connection to the kubelet, which the firewall lets pass
  network.kubelet_blocked: ss -K dport = :10250 || true
prove:
  - at: w1
    sh: |
      systemctl restart nftables && nft list chain inet filter input | grep -q 'policy drop' &&
        nft list chain inet filter input | grep -q 'ip saddr .*10.77.* tcp dport 10250 accept'
