like: pki-moved-to-new
says: The only master has lost all CAs and keys. New ones are made, and the tokens that kubeadm 1.20 keeps in Secrets are renewed.
profile: legacy
breaks:
  - {fault: addon.installed}
  - {fault: pki.directory_lost}
finds:
  pki.ca_missing: [m1]
  pki.cert_unreadable: [m1]
  pki.shared_key_damaged: [m1]
follows: ["node.*", "pki.*", "kubelet.*", "addon.*", "etcd.*", "apiserver.*", "controllers.*"]
steps:
  keys_new: [m1]
also: # --check cannot know keys that are not made yet
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
  kubelet_reload: [m1, w1]
  kubelet_start: [m1, w1]
  pod_tokens: [m1, w1]
  auth_config_reset: [m1]
  ca_update: [m1, w1]
  certs_renew: [m1]
  kubelet_credential: [m1, w1]
  addon_follow: [m1]
changes: ["ConfigMap/*/kube-root-ca.crt", "Secret/*/default-token-*"]
prove:
  - at: w1 # the API server accepts the token of a pod, which trusts it
    sh: |
      cd "$(dirname "$(ls -t /var/lib/kubelet/pods/*/volumes/*secret/*-token-*/token | head -n 1)")"
      curl -sf --cacert ca.crt -H "Authorization: Bearer $(cat token)" https://m1:6443/api
