says: |
  A worker loses its power. Its pods are evicted, as they are after five minutes, and stay Terminating.
nodes: [w1]
steps:
  - power: cut
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api -n shop delete pods --field-selector "spec.nodeName=$1" --wait=false
      $api wait node "$1" --for=condition=Ready=Unknown --timeout=120s
