says: The certificates of a cluster with Cilium are renewed while a client works.
like: vxlan-renewal
layout: cilium
prove:
  - {at: m1, sh: 'curl -fsm 5 "http://$(kubectl --kubeconfig $ADMIN -n shop get service web -o jsonpath={.spec.clusterIP})/"'}
