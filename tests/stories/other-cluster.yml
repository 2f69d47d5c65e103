says: >-
  One control plane node has the CAs, keys and kubeconfigs of another cluster. It gets those that the workers, etcd's quorum and the tokens
  of pods prove to be right, and new certificates. No key shows in the most talkative output.
profile: current
breaks:
  - {fault: pki.other_cluster}
finds:
  pki.ca_differs: [m3]
  pki.account_key_differs: [m3]
evidence:
  pki.ca_differs: it signed for the etcd members that have a quorum
follows: ["apiserver.*", "controllers.*", node.not_ready, etcd.member_unreachable]
steps:
  keys_restore: [m3]
  ca_update: [m3]
  certs_renew: [m3]
  controller_restart: [m3]
# On a slow machine, the kubelet restarts etcd first: its startup probe fails after four minutes.
also:
  etcd_restart: [m3]
  kubelet_backoff_reset: [m3]
  controller_backoff_reset: [m3]
  component_restart: [m3]
  kubelet_reload: [m3]
  auth_config_reset: [one]
debug: true
prove:
  - at: m1 # every API server accepts the token of a pod
    sh: |
      token=$(cat $(ls /var/lib/kubelet/pods/*/volumes/*projected/*/token | head -n 1))
      for name in m1 m2 m3; do
        curl -sf --cacert /etc/kubernetes/pki/ca.crt -H "Authorization: Bearer $token" "https://$name:6443/api" || exit 1
      done
  - {at: m3, sh: "cd /etc/kubernetes/pki && ! cmp -s ca.key /var/lib/kuberevive/*/files$PWD/ca.key && stat -c %a ca.key | grep -qx 600"}
  - at: m3 # etcd has started after its CA was restored
    sh: '[ "$(date -d "$(ps -o lstart= -C etcd)" +%s)" -ge "$(stat -c %Z /etc/kubernetes/pki/etcd/ca.crt)" ]'
