says: A worker is off for ever, and its pods stay Terminating. With consent, its Node object is deleted, and they are gone.
like: worker-lost
allow: [host.gone=w1, node.gone=w1]
finds:
  host.unreachable: [w1]
  node.gone: [m1]
steps:
  node_delete: [m1]
ends: partly
prove:
  - at: m1
    sh: |
      for i in $(seq 120); do
        left=$(kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop get pods --field-selector spec.nodeName=w1 -o name) && [ -z "$left" ] && exit 0
        sleep 1
      done
      exit 1
