says: >-
  A CSI driver exits at a new flag of its DaemonSet, and an application waits for its volume. The edit is named, and reverted with
  consent. The application's new pod has the file of the old one.
profile: modern
layout: vxlan
topology: 1+1
user: ops
breaks:
  - {fault: addon.storage_flag_unknown}
settle: 75 # a missing driver is a finding after a minute
allow: [object.change=daemonset/kube-system/csi-lab-node]
canary: repair
finds:
  addon.storage_broken: [m1]
evidence:
  addon.storage_broken: --max-volumes-per-node=64
  node.storage_driver_missing: "waiting: bank/ledger-"
follows: [node.storage_driver_missing, node.daemon_pod_down, addon.not_ready]
steps:
  object_change: [m1]
dormant:
  addon.storage_broken: sleep 75 # the driver has to exit twice
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n bank rollout status deployment ledger --timeout=150s"}
  - {at: w1, sh: "grep -qx 'balance 1742' /proc/[0-9]*/root/books/accounts"}
