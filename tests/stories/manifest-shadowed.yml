says: A backup with a misspelled flag is next to the correct manifest of the only API server, and the kubelet runs the backup.
profile: current
topology: 1+0
breaks:
  - {fault: apiserver.manifest_shadowed}
finds:
  kubelet.manifest_shadowed: [m1]
follows: ["apiserver.*", "controllers.*", "node.*"]
steps:
  manifest_copy_remove: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
prove:
  - {at: m1, sh: "grep -q priviliged /var/lib/kuberevive/*/files/etc/kubernetes/manifests/kube-apiserver.yaml.bak"}
traceless: true
