---
says: >-
  Kubespray's defaults, IPVS and NodeLocal DNS, have no finding. A cleared table of IPVS and the deleted Service behind the cache are
  both named, and repaired with consent.
profile: v1.31
layout: ipvs
topology: 1+1
vm: [w1]
breaks:
  - {fault: network.ipvs_cleared}
settle: 35 # the cache keeps an answer for 30 seconds
allow: [network.open_path, object.change=service/kube-system/kube-dns]
finds:
  network.service_rules_missing: [w1]
  addon.dns_broken: [m1]
steps:
  packet_path: [w1]
  object_change: [m1]
undo: false
prove:
  - {at: w1, sh: "ipvsadm -Ln -t 10.96.0.1:443 | grep -q :6443 && ipvsadm -Ln -t 10.96.0.10:53 | grep -q 10.244."}
