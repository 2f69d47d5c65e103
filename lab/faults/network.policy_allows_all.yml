---
says: |
  Nothing is broken. The cluster has Calico's kind GlobalNetworkPolicy, and one such policy that selects all pods and allows everything.
  All pods of CoreDNS run on the first control plane node.
nodes: [m1]
steps:
  - fault: addon.dns_on_one_node
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api create -f - <<EOF
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: globalnetworkpolicies.crd.projectcalico.org}
      spec:
        group: crd.projectcalico.org
        scope: Cluster
        names: {kind: GlobalNetworkPolicy, plural: globalnetworkpolicies}
        versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      EOF
      $api wait --for condition=Established crd/globalnetworkpolicies.crd.projectcalico.org
      $api create -f - <<EOF
      apiVersion: crd.projectcalico.org/v1
      kind: GlobalNetworkPolicy
      metadata: {name: default.allow-all}
      spec: {selector: all(), types: [Ingress, Egress], ingress: [{action: Allow}], egress: [{action: Allow}]}
      EOF
