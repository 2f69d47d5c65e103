---
says: |
  An operator has added a zone of the company to the Corefile, and has lost the brace that closes the block before it. Then
  the pods of CoreDNS were replaced.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api get configmap coredns -o 'jsonpath={.data.Corefile}' | sed '$d' >/root/Corefile
      printf '%s\n' 'corp.example:53 {' '    hosts {' "       $2 git.corp.example" '    }' '}' >>/root/Corefile
      $api create configmap coredns --from-file /root/Corefile --dry-run=client -o json | $api replace -f -
      $api delete pod -l k8s-app=kube-dns --grace-period=1
      timeout 180 sh -c "until $api get pods -l k8s-app=kube-dns | grep -q CrashLoopBackOff; do sleep 3; done"
