says: >-
  Not one byte is free on a master, and not one inode on the worker. What only looks like a rotated log is not freed: a queue's segment,
  a database's old state, an archive of a write-ahead log.
profile: current
playbook: free-disk-space
breaks:
  - {fault: host.data_below_logs, at: [m2]}
  - {fault: host.disk_full, at: [m2]}
  - {fault: host.inodes_exhausted, at: [w1]}
finds:
  host.disk_full: [m2]
  host.inodes_exhausted: [w1]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.member_unreachable, kubelet.down, runtime.down]
steps:
  disk_space: [m2, w1]
also:
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
  kubelet_relist: [m2, w1]
prove:
  - {at: m2, sh: "[ $(df -P / | awk 'NR == 2 { print $5 + 0 }') -lt 90 ] && echo x >/var/tmp/one-byte-more && rm /var/tmp/one-byte-more"}
  - {at: m2, sh: "cd /var/log && sha256sum --quiet -c /root/data-below-logs && [ $(wc -l </root/data-below-logs) = 4 ]"}
  - {at: w1, sh: "[ $(df -Pi / | awk 'NR == 2 { print $5 + 0 }') -lt 90 ]"}
