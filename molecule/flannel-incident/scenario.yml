says: The power loss of compound-current, with flannel as a DaemonSet. Afterwards it has made its routes again, and a service answers.
like: compound-current
profile: v1.31
layout: flannel
prove:
  - at: m1
    sh: |
      at=$(kubectl --kubeconfig $ADMIN -n shop get service web -o jsonpath={.spec.clusterIP})
      for i in $(seq 90); do curl -gsm 2 -o /dev/null "http://$at/" && exit 0; sleep 1; done; exit 1
  - {at: w1, sh: "[ -s /run/flannel/subnet.env ] && [ $(ip route | grep -c '^10.244.* via ') = 3 ]"}
everyday: false # only in make test-all: flannel has to be compiled
