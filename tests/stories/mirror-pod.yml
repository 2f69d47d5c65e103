says: The mirror pod of a running scheduler stays Terminating. That is reported, and its finalizer is not removed.
profile: current
topology: 1+0
breaks:
  - {fault: node.mirror_pod_outdated}
settle: 305 # then the control plane has been running for five minutes
finds:
  node.mirror_pod_outdated: [m1]
leaves:
  node.mirror_pod_outdated: [m1]
prove:
  - {at: m1, sh: "kubectl -n kube-system get pod kube-scheduler-m1 -o yaml | grep -q example.com/keep"}
