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
also: # --check cannot know what the manifests name
  keys_new: [m1]
  ca_update: [m1, w1]
  certs_renew: [m1]
  kubeconfig_refresh: [m1]
  kubelet_kubeconfig: [m1, w1]
  kubelet_credential: [m1, w1]
  kubelet_start: [m1, w1]
  kubelet_reload: [m1, w1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
  etcd_restart: [m1]
  pod_tokens: [m1, w1]
  auth_config_reset: [m1]
  addon_follow: [m1]
changes: ["ConfigMap/*/kube-root-ca.crt"]
prove:
  - {at: m1, sh: "[ $(stat -c %a /etc/kubernetes/scheduler.conf) = 600 ]"} # the kubelet has made it first, empty and open
undo: false # new keys are never undone
