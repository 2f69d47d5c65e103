---
says: |
  An installer has put an option into the Corefile that this CoreDNS no longer knows. Then its pods were replaced.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api get configmap coredns -o json | sed 's/pods insecure\\n/&       upstream\\n/; s/cache 30/cache 31/' | $api replace -f -
      $api delete pod -l k8s-app=kube-dns --grace-period=1
      timeout 180 sh -c "until $api get pods -l k8s-app=kube-dns | grep -q CrashLoopBackOff; do sleep 3; done"
