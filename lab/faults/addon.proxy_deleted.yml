says: |
  The DaemonSet of kube-proxy was deleted. Services keep the pods that they had. Its ConfigMap has a note of an administrator.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api patch configmap kube-proxy -p '{"data":{"note":"ask the network team"}}'
      $api delete daemonset kube-proxy
