says: >-
  The worker with the database is off, as its fence command says. The database moves with its volume, a local volume is only named, and the worker
  takes pods again after its boot.
profile: v1.31
layout: shop
topology: 1+2
breaks:
  - {fault: shop.local_volume}
"off": [w2]
settle: 65 # then its lease is old
settings: {kuberevive_fence_command: "{{ lab_power }} {{ inventory_hostname }}"}
allow: [node.free_pods=w2]
finds:
  host.unreachable: [w2]
follows: [node.pods_stranded, node.volume_stranded]
evidence: {node.volume_stranded: "only w2 has the volume queue of shop/queue-0"}
steps:
  node_fence: [m1]
ends: partly
prove:
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop get pvc data-queue-0 | grep Bound"}
