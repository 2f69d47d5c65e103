---
says: |
  The Service of DNS got a selector that matches no pod, kube-proxy a node selector that matches no node, and a worker a CNI file of
  another network that comes before the right one. No pod has used that file yet.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api patch service kube-dns -p '{"spec": {"selector": {"k8s-app": "coredns"}}}'
      sleep 8 # until kube-proxy has followed
      $api patch daemonset kube-proxy -p '{"spec": {"template": {"spec": {"nodeSelector": {"pool": "blue"}}}}}'
  - nodes: [w1]
    sh: |
      sed 's/"lab"/"test"/; s/cni0/test0/; s/10\.244\.[0-9]*\./10.244.99./' /etc/cni/net.d/10-lab.conflist >/etc/cni/net.d/05-test.conflist
