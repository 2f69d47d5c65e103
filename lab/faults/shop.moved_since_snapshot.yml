says: |
  No fault yet: after the nightly snapshot of etcd, the shop's database has moved from w1 to the control plane node, and has got a second
  replica with a volume of its own.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop"
      $api taint node "$1" node-role.kubernetes.io/control-plane- || :
  - fault: etcd.snapshot_saved
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop"
      $api cordon w1
      $api delete pod db-0 --timeout=60s
      $api scale statefulset db --replicas=2
      $api rollout status statefulset db --timeout=180s
      $api uncordon w1
