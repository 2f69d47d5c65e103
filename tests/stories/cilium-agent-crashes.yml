says: Cilium's agents exit at a new flag of their DaemonSet. The edit is named, and reverted with consent.
profile: modern
layout: cilium
topology: 1+1
user: ops
breaks:
  - {fault: addon.cilium_flag_unknown}
settle: 60
allow: [object.change=daemonset/kube-system/cilium]
canary: repair
finds:
  addon.network_broken: [m1]
evidence:
  addon.network_broken: --tunnel=vxlan
follows: [node.essential_pod_down, addon.not_ready, kubelet.pods_stuck]
steps:
  object_change: [m1]
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n kube-system rollout status daemonset cilium --timeout=60s"}
