says: >-
  The worker with the database reaches no other node, and goes on writing. Nothing is freed, although every consent is given in advance.
profile: v1.31
layout: shop
topology: 1+2
breaks:
  - {fault: node.cut_from_cluster}
settle: 65 # then its lease is old
allow: [node.free_pods=w2, node.is_off=w2, host.gone=w2, node.gone=w2]
finds:
  network.packets_lost: [w2]
follows: [node.not_ready, kubelet.endpoint_unreachable, node.pods_stranded, "workload.*"]
refuses: {node.pods_stranded: it still runs shop/db-0}
ends: refused
