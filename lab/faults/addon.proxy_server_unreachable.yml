says: |
  The API server got a new address long ago, but the ConfigMap of kube-proxy still has the old one. Then its pods were restarted.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api get configmap kube-proxy -o json | sed "s|server: https://[a-z0-9.-]*|server: https://${2%.*}.99|" | $api replace -f -
      $api delete pod -l k8s-app=kube-proxy
