says: >-
  The power loss of compound-current on modern, hardened nodes with flannel's VXLAN, metrics-server and a storage driver. Afterwards a
  Service answers, metrics arrive and the volume is mounted.
like: compound-current
profile: modern
layout: vxlan
user: ops
canary: repair
prove:
  - {at: m1, sh: 'curl -fsm 5 "http://$(kubectl --kubeconfig $ADMIN -n shop get service web -o jsonpath={.spec.clusterIP})/"'}
  - {at: m1, sh: 'timeout 120 sh -c "until kubectl --kubeconfig $ADMIN top node w1; do sleep 2; done"'}
  - {at: w1, sh: "ls -d /proc/[0-9]*/root/books && [ $(ip route | grep -c ' dev flannel.1 ') = 3 ]"}
