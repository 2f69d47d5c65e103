---
says: Pods ask NodeLocal DNS, and the Service behind that cache was deleted. It is created again at the address that the cache asks.
profile: v1.31
layout: nodelocaldns
topology: 1+1
breaks:
  - {fault: addon.dns_service_deleted}
allow: [object.change=service/kube-system/kube-dns]
finds:
  addon.dns_broken: [m1]
follows: [node.pod_network_broken]
steps:
  object_change: [m1]
undo: false # the cache would answer from its memory for a while
prove:
  - {at: m1, sh: '[ "$(kubectl --kubeconfig $ADMIN -n kube-system get service kube-dns -o jsonpath={.spec.clusterIP})" = 10.96.0.10 ]'}
