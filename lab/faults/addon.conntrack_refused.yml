---
says: |
  The ConfigMap of kube-proxy asks for a larger conntrack table. The nodes are containers, and only their host may change that size, so
  kube-proxy exits on all of them.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig $ADMIN -n kube-system"
      larger=$(($(cat /proc/sys/net/netfilter/nf_conntrack_max) * 2))
      $api get configmap kube-proxy -o yaml | sed "s/maxPerCore: 0\$/maxPerCore: 32768/; s/ min: 0\$/ min: $larger/" | $api replace -f -
      $api delete pod -l k8s-app=kube-proxy
      timeout 240 sh -c "until [ \$($api get pod -l k8s-app=kube-proxy --no-headers | awk '\$4 > 1' | wc -l) = 2 ]; do sleep 2; done"
