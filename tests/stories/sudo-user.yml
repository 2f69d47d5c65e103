says: The operator is no root, but has sudo with a password; the certificates of the control plane have ended.
profile: legacy
topology: 1+1
user: opspw
breaks:
  - {fault: pki.certs_expired}
canary: repair
finds:
  pki.cert_expired: [m1]
  pki.kubeconfig_expired: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.member_unreachable]
steps:
  certs_renew: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
