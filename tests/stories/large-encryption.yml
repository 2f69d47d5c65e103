says: One master got another encryption key, on a cluster with 2 GiB in etcd.
profile: v1.34
encryption: aescbc
database: 2048
breaks:
  - {fault: apiserver.encryption_key_differs}
playbook: sync-encryption-config
finds:
  apiserver.encryption_key_differs: [m3]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff"]
steps:
  encryption_config_sync: [m3]
also:
  kubelet_backoff_reset: [m3]
  controller_backoff_reset: [m3]
shows: ['etcd snapshot: [\d.]+ .iB of 2\.\d GiB \(\d+ %\), about \d+ (s|min) left']
traceless: true
