says: >-
  The storage driver runs, but the kubelet has lost its registration. Only the sidecar that registers it is restarted.
profile: v1.31
layout: shop
topology: 1+1
breaks:
  - {fault: node.driver_unregistered}
settle: 80 # a driver only counts as missing after a minute
allow: [node.volume_stuck]
finds:
  node.storage_driver_missing: [w1]
follows: ["workload.*"]
shows: ["Every workload has its pods"]
steps:
  volume_release: [w1]
