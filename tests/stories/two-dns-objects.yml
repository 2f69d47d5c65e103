---
says: Neither the corrected Corefile nor the corrected selector of its Service makes DNS answer. They are tried together, and both stay.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: addon.corefile_and_selector}
allow: [object.change=configmap/kube-system/coredns, object.change=service/kube-system/kube-dns]
finds:
  addon.dns_broken: [m1]
follows: [node.pod_network_broken, network.service_rules_missing]
steps:
  object_change: [m1]
also:
  object_change: [m1] # the second object
shows: ['that alone has not helped; also trying on m1: change spec.selector']
prove:
  - at: m1
    sh: |
      api="kubectl --kubeconfig $ADMIN -n kube-system"
      $api get configmap coredns -o yaml | grep -q 'kubernetes.* cluster.local'
      [ "$($api get service kube-dns -o jsonpath={.spec.selector.k8s-app})" = kube-dns ]
