says: |
  The package kubeadm was removed, and with it the drop-in that gives the kubelet its flags. Then the kubelet was restarted.
nodes: [w1]
steps:
  - fault: kubelet.restart_unsafe
    nodes: [w1]
  - sh: systemctl restart kubelet
