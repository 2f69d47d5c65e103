says: |
  During maintenance, the DaemonSet of the storage driver got a flag that its version does not know. The driver exits on every node, and
  the new pod of an application waits for its volume. It needs a layout with lab/addons, and the volume on w1.
nodes: [m1]
steps:
  - nodes: [w1]
    sh: |
      # The image has no shell, so the file is written through the root of the application's process.
      timeout 240 sh -c 'until ls -d /proc/[0-9]*/root/books; do sleep 2; done'
      set -- /proc/[0-9]*/root/books
      echo 'balance 1742' >"$1/accounts"
  - sh: |
      api="kubectl --kubeconfig $ADMIN -n bank"
      # Without the driver, the old pod could not release its volume.
      $api scale deployment ledger --replicas=0
      $api delete pod -l app=ledger --timeout=240s
  - sh: |
      kubectl --kubeconfig $ADMIN -n kube-system patch daemonset csi-lab-node --type=json \
          -p '[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--max-volumes-per-node=64"}]'
      timeout 240 sh -c "while kubectl --kubeconfig $ADMIN get csinodes -o 'jsonpath={..drivers}' | grep -q lab.csi; do sleep 2; done"
  - sh: |
      api="kubectl --kubeconfig $ADMIN -n bank"
      $api scale deployment ledger --replicas=1
      timeout 240 sh -c "until $api get pod -l app=ledger -o wide | grep -q ContainerCreating; do sleep 2; done"
