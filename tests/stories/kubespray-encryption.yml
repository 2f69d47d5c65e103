says: On the layout of Kubespray, one control plane node got another encryption key under the same name.
profile: v1.34
layout: kubespray
encryption: aescbc
breaks:
  - {fault: apiserver.encryption_key_differs, at: [m3]}
playbook: sync-encryption-config
finds:
  apiserver.encryption_key_differs: [m3]
follows: ["apiserver.*", "controllers.*", "node.*"]
steps:
  encryption_config_sync: [m3]
