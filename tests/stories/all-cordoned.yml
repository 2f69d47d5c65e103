---
says: >-
  A failed upgrade left all nodes cordoned, a taint, and the APIService of a server that is gone. With consent for each
  object, pods get a node and namespaces are deleted again. The run is undone, and made again.
profile: v1.31
topology: 1+1
breaks:
  - {fault: apiserver.apiservice_left}
  - {fault: node.all_cordoned}
allow: [object.change=node/m1, object.change=node/w1, object.change=apiservice/v1beta1.metrics.k8s.io]
settings: {kuberevive_undo: [object_change]}
finds:
  node.none_schedulable: [m1]
  apiserver.aggregated_api_down: [m1]
evidence:
  node.none_schedulable: "w1: cordoned, at least since"
follows: ["addon.*"]
steps:
  object_change: [m1]
prove:
  - at: m1
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api -n shop rollout status deployment/web --timeout=60s && [ -z "$($api get namespace old --ignore-not-found)" ]
