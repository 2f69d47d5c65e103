says: >-
  Two of three masters got other encryption keys under the same name. The records in etcd prove that the third one is right, so the
  majority gets its file, and only their API servers restart.
profile: current
debug: true # with all debug switches on, no key shows
encryption: aescbc
breaks:
  - {fault: apiserver.encryption_key_differs, at: [m1, m2]}
playbook: sync-encryption-config
finds:
  apiserver.encryption_key_differs: [m1, m2]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff"]
steps:
  encryption_config_sync: [m1, m2]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
