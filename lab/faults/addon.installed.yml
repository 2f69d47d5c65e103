says: |
  Nothing is broken: kubeadm installs CoreDNS and kube-proxy, which the legacy cluster of the lab is created without.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      {
          $api get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}'
          printf '%s\n' --- 'apiVersion: kubeproxy.config.k8s.io/v1alpha1' 'kind: KubeProxyConfiguration' 'conntrack: {maxPerCore: 0, min: 0}'
      } | kubeadm init phase addon all --config /dev/stdin
      $api rollout status deployment coredns --timeout=90s
