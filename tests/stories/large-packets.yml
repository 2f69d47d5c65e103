---
says: >-
  Rules on a worker drop large packets and connections to NodePorts, and the forwarder of DNS has stopped. Both rules are named and
  repaired; the forwarder stays a warning.
profile: v1.31
topology: 1+1
breaks:
  - {fault: network.functions_used}
  - {fault: network.large_packets_lost}
  - {fault: network.node_ports_dropped}
  - {fault: addon.resolver_stopped}
allow: [network.open_path]
finds:
  workload.down: [m1] # the two broken applications of a team
  network.packets_lost: [w1]
  addon.dns_forwarders_failing: [m1]
follows: [node.large_packets_lost, node.node_port_closed]
evidence:
  network.packets_lost: --length 1401:65535
steps:
  packet_path: [w1]
leaves:
  workload.down: [m1]
  addon.dns_forwarders_failing: [m1]
failing: [outside_names]
shows: ['above 1,400 bytes']
prove:
  - at: w1
    sh: |
      dns=$(iptables -w 10 -t nat -S | sed -n 's/.*--to-destination \(.*:9153\).*/\1/p' | head -n 1)
      [ "$(nsenter -t "$(pidof -s web)" -n curl -sS -m 20 "http://$dns/metrics" | wc -c)" -gt 3000 ]
  - {at: m1, sh: "curl -sS -m 20 http://w1:30080 | grep -q front"}
