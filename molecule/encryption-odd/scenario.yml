says: >-
  Kubernetes 1.20 with Docker, secrets under aescbc, and one master whose key is not that of the two others. Nothing was written with it,
  so that master gets the configuration that opens the records, and only its API server restarts.
profile: legacy
encryption: aescbc
breaks:
  - {fault: apiserver.encryption_key_differs, at: [m3]}
playbook: sync-encryption-config
finds:
  apiserver.encryption_key_differs: [m3]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff"]
steps:
  encryption_config_sync: [m3]
also: [kubelet_backoff_reset, controller_backoff_reset, controller_restart, component_restart]
everyday: false # majority proves more on the other version every day; this one is the incident as it was reported
