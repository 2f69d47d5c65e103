says: >-
  One master's EncryptionConfiguration lost its indentation, another's all of its bytes; both API servers end at once, forever.
profile: current
encryption: secretbox
breaks:
  - {fault: apiserver.encryption_broken_indentation, at: [m2]}
  - {fault: apiserver.encryption_config_empty, at: [m3]}
allow: [config.revert]
finds:
  apiserver.encryption_config_invalid: [m2, m3]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff"]
steps:
  encryption_config_sync: [m2, m3]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
