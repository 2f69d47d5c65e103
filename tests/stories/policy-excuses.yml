---
says: >-
  A worker forwards nothing, and network policies select the pods. They allow everything, so they excuse nothing: the
  finding and the repair are those of a cluster without them.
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
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get networkpolicy allow-all"}
