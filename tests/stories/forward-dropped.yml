says: Every node is Ready, but the pods of a worker reach no Service. They get an exception; the policy of iptables stays.
profile: current
topology: 1+1
breaks:
  - {fault: host.forward_dropped}
canary: diagnosis
allow: [network.open_path]
finds:
  network.packets_lost: [w1]
follows: [node.pod_network_broken]
steps:
  packet_path: [w1]
prove:
  - {at: w1, sh: "iptables -S FORWARD | grep -q -- '-P FORWARD DROP'"}
