says: A rule drops the VXLAN port on the worker. The rule is named, and the port is opened for the nodes of the cluster.
profile: modern
layout: vxlan
topology: 1+1
user: ops
breaks:
  - {fault: network.tunnel_blocked}
allow: [network.open_path]
finds:
  network.packets_lost: [w1]
evidence:
  network.packets_lost: "8472"
follows: [apiserver.aggregated_api_down]
steps:
  packet_path: [w1]
prove:
  - {at: m1, sh: 'curl -fsm 5 "http://$(kubectl --kubeconfig $ADMIN -n shop get service web -o jsonpath={.spec.clusterIP})/"'}
  - {at: w1, sh: "iptables -w 10 -S | grep -q '^-A KUBEREVIVE-[0-9a-f]* -p udp -m udp --dport 8472 -j DROP'"}
