---
says: >-
  One worker's disk is low, and the other's is full; on both, an application keeps rotated logs. The low disk loses nothing without
  consent. The full one loses the oldest of the logs that have filled it: exactly those that the plan names.
profile: v1.31
topology: 1+2
breaks:
  - {fault: host.history_on_low_disk, at: [w1]}
  - {fault: host.disk_full_out_of_order, at: [w2]}
finds:
  host.disk_full: [w1, w2]
follows: ["node.*", kubelet.down, runtime.down]
steps:
  disk_space: [w2]
  kubelet_start: [w2]
also:
  kubelet_relist: [w2]
refuses:
  host.disk_full: /var/log/payments/transactions.log.2026-11-10.gz
leaves:
  host.disk_full: [w1]
undo: false # one disk is still low
shows: ['w2:\s+free\s[^(]+\(/var/log/vmware-5.log,\s+/var/log/vmware-1.log,\s+/var/log/vmware-6.log,\s+/var/log/vmware-3.log[);]']
prove:
  - {at: w1, sh: "[ $(ls /var/log/payments | wc -l) = 12 ]"}
  - {at: w2, sh: "[ $(ls /var/log/payments | wc -l) = 3 ]"}
  - {at: w2, sh: '[ "$(ls /var/log/vmware-*.log)" = "$(grep -v "vmware-[5163].log" /run/logs-before)" ]'}
