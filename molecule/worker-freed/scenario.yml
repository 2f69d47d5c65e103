says: >-
  The worker with the database is off, as its fence command says. The database moves with its volume, and the worker takes pods again after its boot.
profile: v1.31
layout: shop
topology: 1+2
"off": [w2]
settle: 65 # then its lease is old
settings: {kuberevive_fence_command: "{{ lab_power }} {{ inventory_hostname }}"}
allow: [node.free_pods=w2]
finds:
  host.unreachable: [w2]
follows: [node.pods_stranded, "workload.*"]
steps:
  node_fence: [m1]
ends: partly
