says: |
  A real upgrade had finished the first control plane node. The power failed during `kubeadm upgrade node` on the second, when its
  API server was new.
nodes: [all]
steps:
  - upgrade: {node: m2, cut_at: 'Preparing for "kube-controller-manager"', sync: true}
  - power: "on"
