---
says: |
  The Corefile serves another domain than the cluster's, and the Service of DNS has a selector that matches no pod. A diagnosis names
  only one of the two.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api get configmap coredns -o json | sed 's/kubernetes cluster\.local/kubernetes cluster.example/' | $api replace -f -
      $api delete pod -l k8s-app=kube-dns --grace-period=1
      $api rollout status deployment/coredns --timeout=120s
      $api patch service kube-dns -p '{"spec": {"selector": {"k8s-app": "coredns"}}}'
