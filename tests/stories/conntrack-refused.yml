---
says: >-
  kube-proxy exits on all nodes, which refuse its size of the conntrack table. With consent, one line of its ConfigMap makes it leave
  that size alone.
profile: v1.31
topology: 1+1
breaks:
  - {fault: addon.conntrack_refused}
allow: [object.change=configmap/kube-system/kube-proxy]
canary: repair
finds:
  addon.proxy_broken: [m1]
evidence:
  addon.proxy_broken: "maxPerCore: 0"
follows: [addon.not_ready, node.essential_pod_down]
steps:
  object_change: [m1]
dormant:
  addon.proxy_broken: |
    api="kubectl --kubeconfig $ADMIN -n kube-system"
    $api delete pod -l k8s-app=kube-proxy
    timeout 120 sh -c "until [ \$($api get pod -l k8s-app=kube-proxy --no-headers | awk '\$4 > 1' | wc -l) = 2 ]; do sleep 2; done"
prove:
  - at: m1
    sh: |
      config=$(kubectl --kubeconfig $ADMIN -n kube-system get configmap kube-proxy -o yaml)
      echo "$config" | grep -q 'maxPerCore: 0$' && echo "$config" | grep -q 'tcpEstablishedTimeout: null'
