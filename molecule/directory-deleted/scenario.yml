says: >-
  /etc/kubernetes of the only master was deleted, and there is no backup. The manifests are made of the mirror pods in the data
  of etcd, and the cluster moves to new keys with all its data.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: host.directory_lost}
settle: 45
allow: [pki.new_keys, kubelet.manifest_generated, pki.admin_conf_missing]
finds:
  host.directory_lost: [m1]
follows: ["kubelet.*", "apiserver.*"]
steps:
  directory_restore: [m1]
also: [keys_new, ca_update, certs_renew, kubeconfig_refresh, kubelet_kubeconfig, kubelet_credential, kubelet_start, kubelet_reload,
       kubelet_backoff_reset, controller_backoff_reset, controller_restart, component_restart, etcd_restart, pod_tokens,
       auth_config_reset, addon_follow] # --check cannot know what the manifests name
changes: ["ConfigMap/*/kube-root-ca.crt"]
prove:
  - {at: m1, sh: "[ $(stat -c %a /etc/kubernetes/scheduler.conf) = 600 ]"} # the kubelet has made it first, empty and open
undo: false # new keys are never undone
