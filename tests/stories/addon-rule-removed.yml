---
says: >-
  The role of CoreDNS lacks the rule for EndpointSlices, so its new pods never become ready. With consent, the role gets what the API
  server has denied, and nothing else.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: rbac.addon_rule_removed}
settle: 30
allow: [object.change=clusterrole/system:coredns]
finds:
  addon.dns_broken: [m1]
evidence:
  addon.dns_broken: cannot list resource
follows: [node.pod_network_broken, addon.not_ready]
steps:
  object_change: [m1]
dormant: # a running CoreDNS keeps its watch
  addon.dns_broken: kubectl -n kube-system delete pod -l k8s-app=kube-dns --grace-period=1 && sleep 30
prove:
  - at: m1
    sh: |
      as="--all-namespaces --as system:serviceaccount:kube-system:coredns"
      kubectl auth can-i watch endpointslices $as
      [ "$(kubectl auth can-i get endpointslices $as)" = no ]
      kubectl -n kube-system rollout status deployment/coredns --timeout=10s
