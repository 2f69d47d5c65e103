says: After an interrupted pull, the kubelet gives the image of CoreDNS to no pod, although it is there. Its record of that pull is moved away.
profile: current
topology: 1+1
breaks:
  - {fault: addon.coredns_pull_interrupted}
settle: 0 # the fault waits until the kubelet has tried in vain
canary: repair
finds:
  runtime.image_missing: [m1]
follows: [addon.not_ready]
steps:
  image_copy: [m1]
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n kube-system rollout status deployment coredns --timeout=60s"}
  - {at: m1, sh: "grep -q ImagePulledRecord /var/lib/kuberevive/*/files/var/lib/kubelet/image_manager/pulled/*"}
