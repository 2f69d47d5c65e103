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
also: [kubelet_start, service_start, etcd_hold, etcd_member_replace, etcd_quorum_restore, kubelet_backoff_reset, controller_backoff_reset,
       controller_restart, component_restart, kubelet_relist, certs_renew, kubeconfig_refresh, kubelet_credential]
shows: ["apiserver: valid until", "copied [^ ]*etcd:[^ ]* from the backup", "restored [^ ]*kuberevive-[0-9a-f]{12}-"]
everyday: true
