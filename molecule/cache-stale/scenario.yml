says: >-
  etcd was restored by hand, and nothing else was restarted. The API server is ready, but its cache has the lost state. It is restarted, and
  then its clients.
profile: v1.31
topology: 1+1
breaks:
  - {fault: etcd.restored_alone}
settle: 75 # then a client that had only lost its connection is back
finds:
  apiserver.cache_outdated: [m1]
  node.cache_outdated: [m1, w1]
  addon.proxy_outdated: [m1, w1]
evidence:
  apiserver.cache_outdated: "its cache has the node's lease at revision"
follows: ["controllers.*", "node.*"]
steps:
  component_restart: [m1]
  kubelet_relist: [m1, w1]
  proxy_relist: [m1, w1]
undo: false # a restart leaves nothing to undo
prove:
  - at: m1
    sh: |
      kubectl --kubeconfig $ADMIN -n default create deployment orders --image registry.k8s.io/kuberevive/web:1
      kubectl --kubeconfig $ADMIN -n default rollout status deployment/orders --timeout=60s
  - {at: w1, sh: "! iptables-save -t nat | grep default/late"}
