---
says: >-
  The only master was renamed, and its Node object deleted. With its old name back, its kubelet registers anew, and the node gets
  the label and the taint of its role.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: node.renamed_and_deleted}
settle: 70
undo: false # the deleted Node object would not come back
allow: [repair.apply=host_name, node.register]
finds:
  kubelet.host_name_changed: [m1]
follows: ["node.*", "kubelet.*", "controllers.*", "addon.*"]
steps:
  host_name: [m1]
  kubelet_start: [m1]
  node_mark: [m1]
prove:
  - at: m1
    sh: |
      kubectl get nodes -l node-role.kubernetes.io/control-plane -o name | grep -qx node/m1
      [ "$(kubectl get node m1 -o 'jsonpath={.spec.taints[*].key}')" = node-role.kubernetes.io/control-plane ]
