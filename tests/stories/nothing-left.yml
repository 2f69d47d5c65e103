says: >-
  The only etcd member has lost its data, and there is no snapshot and no backup. With consent, the empty cluster gets its Nodes and the objects
  of kubeadm, and runs new pods.
profile: current
topology: 1+1
breaks:
  - {fault: etcd.nothing_left}
allow: [etcd.start_empty]
settle: 45 # then the new cluster is healthy
meanwhile: # with the defaults of kubeadm, kube-proxy sets a kernel parameter that the nodes of the lab share
  - at: m1
    when: kubectl -n kube-system get daemonset kube-proxy
    sh: >-
      kubectl -n kube-system get configmap kube-proxy -o yaml | sed 's/maxPerCore: .*/maxPerCore: 0/' | kubectl replace -f - &&
      kubectl -n kube-system delete pods -l k8s-app=kube-proxy --wait=false
undo: false
finds:
  rbac.kubeadm_object_missing: [m1]
  rbac.kubeadm_config_missing: [m1]
  addon.missing: [m1]
  node.object_missing: [w1]
  node.role_lost: [m1]
follows: ["controllers.*", "node.*"]
steps:
  rbac_objects: [m1]
  kubeadm_config: [m1]
  addon_restore: [m1]
  node_register: [w1]
  node_mark: [m1]
also:
  kubelet_start: [m1, w1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
prove:
  - {at: m1, sh: "kubectl -n kube-system get configmap/kubeadm-config daemonset/kube-proxy deployment/coredns"}
