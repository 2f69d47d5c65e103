says: |
  After a power cut, the kubelet turned away the pods that ask for a label of its node, which it did not see yet. The label is there and all
  is Ready, but two pods without a controller stay Failed for good. A third one has failed by itself.
nodes: [w1]
steps:
  - at: peer
    sh: |
      export KUBECONFIG=$ADMIN
      kubectl label node "$1" failure-domain=rack1
      kubectl create namespace billing
      timeout 60 sh -c 'until kubectl -n billing get serviceaccount default; do sleep 1; done'
      run() {
        name=$1
        shift
        kubectl -n billing run "$name" --image registry.k8s.io/kuberevive/web:1 --image-pull-policy IfNotPresent "$@"
      }
      for name in ledger-a ledger-b; do
        run $name --labels app=ledger --env DB_PASSWORD=hunter2 --overrides '{"spec": {"nodeSelector": {"failure-domain": "rack1"}}}'
      done
      run broken --restart Never --command -- /none
      kubectl -n billing wait pod/ledger-a pod/ledger-b --for condition=Ready --timeout 120s
      timeout 120 sh -c 'until kubectl -n billing get pod broken -o yaml | grep -q "phase: Failed"; do sleep 1; done'
  - sh: sync -f /
  - power: "off"
  # The label is really away while the kubelet starts: that stands for the race.
  - {at: peer, sh: kubectl --kubeconfig $ADMIN label node "$1" failure-domain-}
  - power: "on"
  - at: peer
    sh: |
      export KUBECONFIG=$ADMIN
      timeout 240 sh -c 'until [ "$(kubectl -n billing get pods | grep -c NodeAffinity)" = 2 ]; do sleep 1; done'
      kubectl label node "$1" failure-domain=rack1
