says: >-
  After a power loss, the program of kube-scheduler is empty in its image, and on the worker that of the pause image. No registry can be
  reached, so each node gets the image of the same ID from the other one.
profile: current
topology: 1+1
breaks:
  - {fault: runtime.image_damaged}
settle: 40 # the kubelet must have tried to start them
finds:
  runtime.image_damaged: [m1, w1]
follows: ["controllers.*", "node.*", "addon.*", kubelet.pods_stuck]
steps:
  image_copy: [m1, w1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
prove:
  - {at: w1, sh: "pgrep -x pause"}
