says: >-
  After a power loss, Docker has lost the layers of the worker's sandboxes. The kubelet cannot read their status, and starts no new ones,
  while the API shows the pods as ready. They are removed with their containers, and the pause image is left alone.
profile: legacy
topology: 1+1
breaks:
  - {fault: runtime.container_layer_lost}
settle: 40 # the kubelet must have tried to start them
finds:
  runtime.container_orphaned: [w1]
follows: ["node.*", "addon.*", kubelet.pods_stuck]
steps:
  container_remove: [w1]
prove:
  - {at: w1, sh: "pgrep -x pause"}
