says: >-
  The pause image and that of kube-apiserver were removed from a control plane node, which reaches no registry. They are copied from
  the other one, although containerd has snapshots that it does not know.
profile: current
topology: 2+1
breaks:
  - {fault: runtime.image_missing}
  - {fault: runtime.snapshots_orphaned}
settle: 0 # the fault waits until the kubelet has tried in vain
finds:
  runtime.image_missing: [m2]
evidence:
  apiserver.down: "the kubelet: "
follows: ["apiserver.*", "controllers.*", "node.*", "addon.*"]
steps:
  image_copy: [m2]
also:
  kubelet_start: [m2]
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
prove:
  - {at: m2, sh: "ls /var/lib/containerd/kuberevive-*/snapshots-*/*/fs/x"}
