says: The only node that runs CoreDNS has lost its image, and reaches no registry. It is copied from a node that has it and does not use it.
profile: current
topology: 1+1
breaks:
  - {fault: addon.coredns_image_missing}
settle: 0 # the fault waits until the kubelet has tried in vain
canary: repair
finds:
  runtime.image_missing: [m1]
follows: [addon.not_ready]
steps:
  image_copy: [m1]
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n kube-system rollout status deployment coredns --timeout=60s"}
