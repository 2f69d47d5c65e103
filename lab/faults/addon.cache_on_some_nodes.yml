---
says: |
  NodeLocal DNS was confined to a pool of nodes, but the kubelet of the worker, which is not in that pool, still sends its pods to the
  cache. Needs the layout nodelocaldns or ipvs.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig $ADMIN -n kube-system"
      $api label node "$1" pool=blue
      $api patch daemonset nodelocaldns -p '{"spec": {"template": {"spec": {"nodeSelector": {"pool": "blue"}}}}}'
      $api rollout status daemonset/nodelocaldns --timeout=180s
  - nodes: [w1]
    sh: timeout 60 sh -c 'while ip link show nodelocaldns >/dev/null 2>&1; do sleep 1; done'
