---
says: >-
  A database dump and old logs have filled the worker's disk, and its time service has failed. Only so many logs go that the node can write again. That
  step fails, because the disk stays low, but the service is still started. The security logs and the crash dump stay.
profile: v1.31
topology: 1+1
playbook: free-disk-space
breaks:
  - {fault: host.history_beside_log}
  - {fault: host.time_service_failed}
  - {fault: host.dump_and_logs}
allow: [repair.apply=service_start]
finds:
  host.disk_full: [w1]
  host.service_disabled: [w1]
follows: ["node.*", kubelet.down]
steps:
  disk_space: [w1]
  service_start: [w1]
fails:
  disk_space: [w1]
leaves:
  host.disk_full: [w1]
ends: refused
undo: false # the disk is still low
prove:
  - {at: w1, sh: 'systemctl is-active chronyd && grep -v syslog /root/history-beside-log | sha256sum --quiet -c'}
