---
says: Nothing is broken. All pods of CoreDNS run on the first control plane node, so the other nodes need the network to resolve a name.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      others="kubernetes.io/hostname!=$1"
      $api cordon -l "$others"
      $api -n kube-system delete pod -l k8s-app=kube-dns --grace-period=1
      $api -n kube-system wait --for condition=Ready pod -l k8s-app=kube-dns --timeout=90s
      $api uncordon -l "$others"
