---
says: |
  Nothing is broken. The namespaces default and kube-system have a NetworkPolicy that selects all pods and allows everything.
  All pods of CoreDNS run on the first control plane node.
nodes: [m1]
steps:
  - fault: addon.dns_on_one_node
  - sh: |
      for namespace in default kube-system; do
      kubectl --kubeconfig /etc/kubernetes/admin.conf create -f - <<EOF
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: allow-all, namespace: $namespace}
      spec: {podSelector: {}, policyTypes: [Ingress, Egress], ingress: [{}], egress: [{}]}
      EOF
      done
