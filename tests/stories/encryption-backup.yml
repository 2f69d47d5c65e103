says: >-
  After a key rotation that went wrong every master has a new key of its own; the one that opens the records is only in a copy beside
  the file of m2.
profile: legacy
encryption: aesgcm
breaks:
  - {fault: apiserver.encryption_key_in_backup, at: [m1, m2, m3]}
finds:
  apiserver.encryption_key_differs: [m1, m2, m3]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff"]
steps:
  encryption_config_sync: [m1, m2, m3]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
