says: The power-loss incident on a cluster with 2 GiB in etcd.
like: compound-current
profile: v1.34
encryption: aescbc
database: 2048
shows:
  - 'etcd snapshot: [\d.]+ .iB of 2\.\d GiB \(\d+ %\), about \d+ (s|min) left'
  - 'etcd receives the database: [\d.]+ .iB of 2\.\d GiB \(\d+ %\), about \d+ (s|min) left'
