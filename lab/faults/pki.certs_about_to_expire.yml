says: The certificates of the control plane and of its kubelets expire in a minute and a half.
nodes: [m1, m2, m3]
steps:
  - {expire: control-plane, left: 0.001}
  - {expire: kubelet, left: 0.001}
