says: >-
  The unpacked layers of containerd were deleted on the only worker, which is Ready and starts no pod. It gets a new store with its own
  images, without consent and without a registry.
profile: v1.34
topology: 1+1
breaks:
  - {fault: runtime.layers_deleted}
settle: 40 # the kubelet must have tried twice
canary: repair
finds:
  runtime.database_corrupted: [w1]
evidence:
  runtime.database_corrupted: failed to stat parent
follows: [kubelet.pods_stuck, "node.*", "addon.*"]
steps:
  runtime_database: [w1]
also:
  kubelet_start: [w1]
prove:
  - {at: w1, sh: "pgrep -x kube-proxy && pgrep -x web && ! ls /var/lib/kuberevive/*/image-*.tar"}
