says: A power loss has cut off the kubelet's kubeadm-flags.env, which has the address of the node.
nodes: [m2]
steps:
  - sh: truncate -s 30 /var/lib/kubelet/kubeadm-flags.env
