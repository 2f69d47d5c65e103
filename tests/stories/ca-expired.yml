says: The CAs have expired, and nothing can log in. They are renewed with their keys, and all nodes, cluster-info and the system pods follow.
profile: current
topology: 1+1
breaks:
  - {fault: pki.ca_expired}
settle: 30
allow: [pki.ca_renew_same_key]
finds:
  pki.ca_expired: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "etcd.*", "kubelet.*"]
steps:
  ca_renew: [m1]
  ca_update: [m1, w1]
also: # --check cannot know that the API server returns
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
  kubelet_reload: [m1, w1]
  etcd_restart: [m1]
  auth_config_reset: [m1]
  addon_follow: [m1]
changes: ["ConfigMap/*/kube-root-ca.crt"]
prove:
  - at: m1
    sh: |
      kubectl --kubeconfig /etc/kubernetes/admin.conf get configmap -n kube-public cluster-info -o 'jsonpath={.data.kubeconfig}' |
        sed -n 's/.*authority-data: //p' | base64 -d | cmp - /etc/kubernetes/pki/ca.crt
