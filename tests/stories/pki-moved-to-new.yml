says: All keys of the only master were made anew, and the old ones are gone. The worker, cluster-info and the tokens move to the new ones.
profile: current
topology: 1+1
breaks:
  - {fault: pki.made_anew}
  - {fault: pki.old_keys_deleted}
settle: 75 # after the reboot, the controllers must have their leases again
allow: [pki.new_keys]
finds:
  pki.ca_differs: [m1]
follows: ["node.*", "pki.*", "kubelet.*", "addon.*"]
steps:
  keys_new: [m1]
  ca_update: [w1]
  kubelet_credential: [m1, w1]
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
changes: ["ConfigMap/*/kube-root-ca.crt"]
prove:
  - at: w1 # the API server accepts the token of a pod, which trusts it
    sh: |
      cd "$(dirname "$(ls -t /var/lib/kubelet/pods/*/volumes/*projected/*/token | head -n 1)")"
      curl -sf --cacert ca.crt -H "Authorization: Bearer $(cat token)" https://m1:6443/api
