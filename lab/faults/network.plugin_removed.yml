---
says: |
  Flannel's objects were deleted to make room for another network, but its CNI file is still on the nodes. Then they lose their power.
  Needs the layout flannel.
nodes: [all]
steps:
  - nodes: [m1]
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api -n kube-flannel delete daemonset kube-flannel-ds --cascade=foreground --timeout=90s
      $api delete clusterrolebinding/flannel clusterrole/flannel
      $api delete namespace kube-flannel --timeout=90s
  - sh: sync
  - power: cut
  - power: "on"
