---
says: >-
  A worker forwards nothing, and a global network policy selects every pod. It allows everything, so it excuses nothing: the
  finding and the repair are those of a cluster without it.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: network.policy_allows_all}
  - {fault: host.forward_dropped}
allow: [network.open_path]
finds:
  network.packets_lost: [w1]
follows: [node.pod_network_broken]
steps:
  packet_path: [w1]
prove:
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf get globalnetworkpolicy default.allow-all"}
