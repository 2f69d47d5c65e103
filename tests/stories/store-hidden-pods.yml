says: >-
  The disk of containerd is mounted while pods run from the store below it. They are stopped before containerd is restarted, so that none
  runs on beside its successor.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.store_copy_mounted}
settle: 45
allow: [repair.apply=runtime_reopen]
finds:
  host.store_hidden: [w1]
follows: [kubelet.pods_stuck, "workload.*"]
steps:
  runtime_reopen: [w1]
undo: false # the restart is never undone
shows: ["stop all pods of the node"]
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n shop rollout status deployment/newer --timeout=60s"}
  - {at: w1, sh: 'for pid in $(cat /root/earlier-pids); do [ ! -e /proc/$pid ] || exit 1; done; [ "$(pidof kube-proxy | wc -w)" = 1 ]'}
