says: >-
  CoreDNS was deleted, kube-proxy has an old address of the API server, and a worker an empty CNI configuration. All three are repaired,
  and what the administrator had configured is kept.
profile: current
topology: 1+1
breaks:
  - {fault: addon.coredns_deleted}
  - {fault: addon.proxy_server_unreachable}
  - {fault: kubelet.network_config_empty}
settle: 25 # then the kubelet has reported it
allow: [addon.missing, addon.proxy_server_unreachable]
canary: repair
finds:
  addon.missing: [m1]
  addon.proxy_server_unreachable: [m1]
  kubelet.network_config_missing: [w1]
follows: [node.not_ready, kubelet.pods_stuck, node.canary_failed] # right after the undo, the node may still be Ready
steps:
  network_config: [w1]
  proxy_server: [m1]
  addon_restore: [m1]
prove:
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get configmap coredns -o yaml | grep -q 'cache 31'"}
  - {at: w1, sh: "grep -qF 10.244.1.0/24 /etc/cni/net.d/10-lab.conflist"}
