says: The power loss of compound-current, in a cluster with IPv4 and IPv6. Afterwards a service answers at its IPv6 address.
like: compound-current
profile: v1.31
layout: dual-stack
prove:
  - at: m1
    sh: |
      at=$(kubectl --kubeconfig $ADMIN -n shop get service web6 -o jsonpath={.spec.clusterIP})
      for i in $(seq 90); do curl -gsm 2 -o /dev/null "http://[$at]/" && exit 0; sleep 1; done; exit 1
