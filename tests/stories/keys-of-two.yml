says: >-
  Two of three control plane nodes have the same wrong service account key. The older tokens of pods prove that the third is right, and
  the operator confirms it. Tokens that the wrong key has signed are renewed without restarting their pods.
profile: current
breaks:
  - {fault: pki.account_key_replaced, at: [m2]}
  - {fault: pki.account_key_replaced, at: [m3]}
allow: [pki.keys_from=m1]
finds:
  pki.account_key_differs: [m2, m3]
evidence:
  pki.account_key_differs: "on m1: it signed tokens of pods before the other key was there"
follows: [pki.tokens_rejected, "controllers.*"]
steps:
  keys_restore: [m2, m3]
  component_restart: [m2, m3]
  pod_tokens: [m2, m3]
also: # a leader exits by itself while its API server restarts
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
prove:
  - at: m2
    sh: &loaded |
      began=$(ps -o lstart= -p "$(pgrep -x kube-controller)")
      [ -n "$began" ] && [ "$(date -d "$began" +%s)" -ge "$(stat -c %Y /etc/kubernetes/pki/sa.key)" ]
  - {at: m3, sh: *loaded}
  - at: m3 # every API server accepts the token of a pod
    sh: |
      token=$(cat $(ls /var/lib/kubelet/pods/*/volumes/*projected/*/token | head -n 1))
      for name in m1 m2 m3; do
        curl -sf --cacert /etc/kubernetes/pki/ca.crt -H "Authorization: Bearer $token" "https://$name:6443/api" || exit 1
      done
traceless: true
