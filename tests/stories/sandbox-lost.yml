says: >-
  After a power loss, Docker has lost the record of a sandbox, but not that of its container, and the kubelet exits because of it. The
  container is removed, and its log kept.
profile: legacy
topology: 1+1
breaks:
  - {fault: runtime.sandbox_lost}
finds:
  runtime.container_orphaned: [w1]
follows: [kubelet.down, "node.*", "addon.*"]
steps:
  container_remove: [w1]
  kubelet_start: [w1]
prove:
  - {at: w1, sh: "ls /var/lib/kuberevive/*/files/var/lib/docker/containers/*/*-json.log"}
