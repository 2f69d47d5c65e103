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
also: [kubelet_backoff_reset, controller_backoff_reset, controller_restart, component_restart, kubelet_reload, kubelet_start, pod_tokens,
       auth_config_reset, ca_update, certs_renew, kubelet_credential, addon_follow] # --check cannot know keys that are not made yet
changes: ["ConfigMap/*/kube-root-ca.crt", "Secret/*/default-token-*"]
prove:
  - at: w1 # the API server accepts the token of a pod, which trusts it
    sh: |
      cd "$(dirname "$(ls -t /var/lib/kubelet/pods/*/volumes/*secret/*-token-*/token | head -n 1)")"
      curl -sf --cacert ca.crt -H "Authorization: Bearer $(cat token)" https://m1:6443/api
