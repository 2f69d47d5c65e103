says: >-
  After a power cut, the program of an application is empty in its unpacked layer, and the kubelet has turned away two pods without a
  controller. The layer is unpacked again from the node's own blob, and the pods are saved and made again.
profile: v1.31
layout: shop
topology: 1+1
breaks:
  - {fault: workload.pods_turned_away}
  - {fault: runtime.layer_empty}
settle: 30
allow: [runtime.layer_damaged, workload.pod_failed]
finds:
  runtime.layer_damaged: [w1]
  workload.pod_failed: [m1]
evidence:
  runtime.layer_damaged: "unlike in its blob: usr/local/bin/web"
follows: ["workload.*"]
steps:
  layer_restore: [w1]
  pod_again: [m1]
prove:
  - at: m1
    sh: |
      export KUBECONFIG=$ADMIN
      kubectl -n billing wait pod/ledger-a pod/ledger-b --for condition=Ready --timeout 10s
      kubectl -n billing get pod ledger-a -o yaml | grep -q hunter2
      kubectl -n billing get pod broken -o yaml | grep -q 'phase: Failed'
      [ "$(stat -c %a /var/lib/kuberevive/*/pod-billing.ledger-a.json)" = 600 ]
