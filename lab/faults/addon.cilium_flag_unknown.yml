says: The DaemonSet of Cilium has got a flag of an older version. Its agents exit, and no new pod gets a network. Needs the layout cilium.
nodes: [m1]
steps:
  - sh: |
      kubectl --kubeconfig $ADMIN -n kube-system patch daemonset cilium --type=json \
          -p '[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--tunnel=vxlan"}]'
