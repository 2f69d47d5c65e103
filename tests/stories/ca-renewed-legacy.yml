like: ca-renewed
says: The same with kubeadm 1.20, Docker and one control plane node, whose API is down for a moment.
profile: legacy
topology: 1+1
breaks:
  - {fault: pki.ca_near_expiry, at: [m1, w1]}
finds:
  pki.ca_near_expiry: [m1]
steps:
  ca_renew: [m1]
  ca_update: [m1, w1]
  kubelet_reload: [m1, w1]
  etcd_restart: [m1]
  component_restart: [m1]
served: false
changes: ["ConfigMap/*/kube-root-ca.crt", "Secret/*/default-token-*"]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  auth_config_reset: [m1]
  controller_restart: [m1]
