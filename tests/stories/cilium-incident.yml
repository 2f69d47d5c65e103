says: The power loss of compound-current on modern, hardened nodes with Cilium. Afterwards a Service answers, without kube-proxy.
like: compound-current
profile: modern
layout: cilium
user: ops
canary: repair
prove:
  - {at: m1, sh: 'curl -fsm 5 "http://$(kubectl --kubeconfig $ADMIN -n shop get service web -o jsonpath={.spec.clusterIP})/"'}
  - {at: w1, sh: "ip link show cilium_vxlan && ! pgrep -x kube-proxy"}
