says: containerd has as many open files as its unit allows, so no pod starts. With consent, the limit is raised without a restart.
profile: v1.31
topology: 1+1
breaks:
  - {fault: runtime.few_files}
settle: 45
allow: [host.unit_limit]
finds: {host.unit_limit: [w1]}
evidence:
  host.unit_limit: "too many open files"
follows: [kubelet.pods_stuck, "runtime.*", node.not_ready]
steps:
  unit_limit: [w1]
undo: false # the running process keeps the higher limit
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n default rollout status deployment/orders --timeout=60s"}
  - {at: w1, sh: '[ "$(systemctl show -p LimitNOFILESoft --value containerd)" = 16384 ]'}
