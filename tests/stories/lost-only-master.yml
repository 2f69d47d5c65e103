says: The only master is lost. A blank machine without images becomes it again, from a backup whose certificates have expired since.
profile: v1.31
topology: "1+1"
playbook: restore-cluster
settings: {kuberevive_backup_images: true}
backup: [pki.certs_about_to_expire]
breaks:
  - {fault: host.reinstalled}
  - {fault: runtime.store_empty}
settle: 45
allow: ["backup.restore={backup}"]
finds:
  kubelet.node_reset: [m1]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*", "runtime.*"]
steps:
  node_rebuild: [m1]
also:
  kubelet_start: [m1]
  service_start: [m1]
  etcd_hold: [m1]
  etcd_quorum_restore: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
  kubelet_relist: [m1, w1]
  certs_renew: [m1]
  kubeconfig_refresh: [m1]
  kubelet_credential: [m1]
shows: ["apiserver: valid until", "copied [^ ]*etcd:[^ ]* from the backup", "restored [^ ]*kuberevive-[0-9a-f]{12}-"]
each_release: true
