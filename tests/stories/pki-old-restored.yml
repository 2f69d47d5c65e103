says: All keys of the only master were made anew. A copy of the old CA and service account key is found and proven, and put back.
profile: current
topology: 1+1
breaks:
  - {fault: pki.made_anew}
settle: 45
allow: [pki.old_keys]
finds:
  pki.ca_differs: [m1]
follows: ["node.*", "pki.*", "kubelet.*", "addon.*"]
steps:
  keys_restore: [m1]
  ca_update: [m1]
  certs_renew: [m1]
  kubelet_credential: [m1]
  addon_follow: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
  kubelet_reload: [m1, w1]
  kubelet_start: [m1, w1]
  pod_tokens: [m1, w1]
  auth_config_reset: [m1]
prove:
  - {at: m1, sh: "cd /etc/kubernetes/pki && for file in ca.crt ca.key sa.key; do cmp $file /root/k8s-old/pki/$file || exit 1; done"}
  - at: w1 # the API server accepts the token of a pod, which trusts it
    sh: |
      cd "$(dirname "$(ls -t /var/lib/kubelet/pods/*/volumes/*projected/*/token | head -n 1)")"
      curl -sf --cacert ca.crt -H "Authorization: Bearer $(cat token)" https://m1:6443/api
