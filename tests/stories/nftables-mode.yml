---
says: >-
  kube-proxy uses nftables, and the nodes lack the program nft. A flushed table on the worker is found and written again, and a rule that
  drops packets behind a Service is named.
profile: v1.31
layout: nftables
topology: 1+1
breaks:
  - {fault: network.ruleset_flushed}
allow: [network.open_path]
finds:
  network.packets_lost: [m1]
  network.service_rules_missing: [w1]
follows: [node.pod_network_broken]
evidence:
  network.packets_lost: --dport 53 -m comment --comment hardening -j DROP
  network.service_rules_missing: in the nftables table kube-proxy
steps:
  packet_path: [m1, w1]
undo: false # no undo brings back the replaced pod of kube-proxy; packets-lost undoes the change of a rule
prove:
  - {at: w1, sh: '! command -v nft && nsenter -t "$(pgrep -x kube-proxy)" -m nft list map ip kube-proxy service-ips | grep -q 10.96.0.10'}
