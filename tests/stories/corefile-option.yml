---
says: CoreDNS exits at an option of its Corefile. That line is named at once, and taken out with consent; other edits stay.
profile: v1.31
topology: 1+1
breaks:
  - {fault: addon.corefile_option}
allow: [object.change=configmap/kube-system/coredns]
canary: repair
finds:
  addon.dns_broken: [m1]
evidence:
  addon.dns_broken: "wrong: line 9: upstream"
follows: [addon.not_ready, node.pod_network_broken]
steps:
  object_change: [m1]
dormant:
  addon.dns_broken: |
    api="kubectl --kubeconfig $ADMIN -n kube-system"
    $api delete pod -l k8s-app=kube-dns
    timeout 120 sh -c "until $api get pod -l k8s-app=kube-dns -o yaml | grep -q 'restartCount: [2-9]'; do sleep 2; done"
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n kube-system get configmap coredns -o yaml | grep -q 'cache 31'"}
