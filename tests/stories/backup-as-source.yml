says: The only master has lost keys, manifests and its encryption configuration. They come from the backup, and etcd keeps its own data.
profile: v1.31
topology: "1+1"
encryption: aescbc
backup: []
breaks:
  - {fault: node.labelled}
  - {fault: incident.only_copies_lost}
settle: 30
allow: [kubelet.manifest_generated]
finds:
  pki.ca_missing: [m1]
  pki.shared_key_damaged: [m1]
  etcd.manifest_broken: [m1]
  apiserver.encryption_config_invalid: [m1]
  controllers.manifest_broken: [m1]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*", "runtime.*"]
steps:
  keys_restore: [m1]
  manifest_restore: [m1]
also:
  encryption_config_sync: [m1]
  kubelet_start: [m1, w1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
prove:
  - {at: m1, sh: "[ $(kubectl get nodes -l example.test/rack=7 -o name | wc -l) = 2 ]"} # set after the backup
