---
says: |
  Nothing is broken. A network policy denies everything to the pods of the namespace shop, and rules of iptables enforce it in place of a
  network plugin. On the worker, one pod without a policy comes last by its name. All pods of CoreDNS run on the control plane node.
nodes: [m1]
steps:
  - fault: addon.dns_on_one_node
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api -n shop create -f - <<EOF
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: deny-all}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
      EOF
      $api create namespace tools
      image=$($api -n shop get deployment web -o jsonpath='{.spec.template.spec.containers[0].image}')
      $api -n tools create deployment free --image "$image"
      $api -n tools patch deployment free -p '{"spec": {"template": {"spec": {"nodeName": "w1"}}}}'
      $api -n tools rollout status deployment/free --timeout=90s
  - nodes: [m1, w1]
    sh: |
      for address in $(kubectl --kubeconfig /etc/kubernetes/kubelet.conf -n shop get pods --field-selector "spec.nodeName=$1" \
          -o jsonpath='{.items[*].status.podIP}'); do
          iptables -t raw -I PREROUTING -s "$address" -j DROP
          iptables -t raw -I PREROUTING -d "$address" -j DROP
      done
