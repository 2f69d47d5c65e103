says: |
  Nothing is broken: as with Cilium, the pods of the network plugin implement Services. Of kube-proxy, only the ConfigMap and roles are left.
nodes: [all]
steps:
  - sh: mv /etc/cni/net.d/10-lab.conflist /etc/cni/net.d/05-cilium.conflist
  - nodes: [m1]
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      proxy=$($api get daemonset kube-proxy -o yaml)
      $api delete daemonset kube-proxy --cascade=foreground
      printf '%s\n' "$proxy" | sed 's/^  name: kube-proxy$/  name: cilium/; /^  resourceVersion:/d; /^  uid:/d' | $api create -f -
      $api rollout status daemonset cilium --timeout=90s
