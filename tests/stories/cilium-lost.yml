says: The only master of a cluster with Cilium is lost, and restored from a backup on a node that runs no program from /var.
like: lost-only-master
profile: modern
layout: cilium
user: ops
settings: {}
backup: []
breaks:
  - {fault: host.reinstalled}
shows: ["restored [^ ]*kuberevive-[0-9a-f]{12}-"]
prove:
  - {at: m1, sh: 'curl -fsm 5 "http://$(kubectl --kubeconfig $ADMIN -n shop get service web -o jsonpath={.spec.clusterIP})/"'}
