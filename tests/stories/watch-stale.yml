says: >-
  etcd was restored by hand, and only the control plane was restarted. All is Ready, but the kubelets and kube-proxy do not see what the API
  has. They are restarted, also on the node where nothing differs yet.
profile: v1.31
topology: 1+1
breaks:
  - {fault: etcd.restored_by_hand}
settle: 120 # then a client that had only lost its connection is back
finds:
  node.cache_outdated: [m1, w1]
  addon.proxy_outdated: [m1, w1]
follows: [workload.down]
evidence:
  node.cache_outdated: "etcd was restored"
  addon.proxy_outdated: "which the API has not"
steps:
  kubelet_relist: [m1, w1]
  proxy_relist: [m1, w1]
undo: false # a restart leaves nothing to undo
prove:
  - at: m1
    sh: |
      api="kubectl --kubeconfig $ADMIN -n default"
      $api rollout status deployment/orders --timeout=60s
      address=$($api expose deployment orders --port 80 --target-port 8080 -o 'jsonpath={.spec.clusterIP}')
      timeout 30 sh -c "until curl -fs --noproxy '*' -m 3 http://$address/ | grep -q ^orders-; do sleep 1; done"
  - {at: w1, sh: "iptables-save -t nat | grep -q default/orders && ! iptables-save -t nat | grep default/late"}
  - {at: w1, sh: "! grep -alsz '^HOSTNAME=late-' /proc/[0-9]*/environ | grep ."}
