says: >-
  The control plane runs as systemd units, and one master got another encryption key under the same name. It gets the file that the
  records in etcd prove, at the node's own path, and its API server is restarted by systemctl.
profile: current
control_plane: units
encryption: aescbc
breaks:
  - {fault: apiserver.encryption_key_differs, at: [m3]}
playbook: sync-encryption-config
finds:
  apiserver.encryption_key_differs: [m3]
follows: ["apiserver.*", "controllers.*", "node.*"]
steps:
  encryption_config_sync: [m3]
