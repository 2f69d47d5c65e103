---
says: >-
  A route, a filter rule and flushed NAT rules each lose the packets of a worker's pods. One step opens the path; the rule stays for other
  packets, and the line that repeats it at boot is named.
profile: v1.31
topology: 1+1
breaks:
  - {fault: network.packets_lost}
allow: [network.open_path]
finds:
  network.packets_lost: [w1]
  network.service_rules_missing: [w1]
follows: [node.pod_network_broken]
evidence:
  network.packets_lost: blackhole 10.244.0.0/24
steps:
  packet_path: [w1]
shows: ['/etc/iptables/rules\.v4:2', 'a repair only lasts until w1\s+boots:\s+check-reboot', 'Verdict: 0 critical, 1 warning']
prove:
  - at: w1
    sh: |
      ip route | grep -q '^10.244.0.0/24 via' && iptables -w 10 -S | grep -q '^-A KUBEREVIVE-[0-9a-f]* -j REJECT' &&
        iptables -w 10 -t nat -S KUBE-SERVICES | grep -q 10.96.0.1/32
