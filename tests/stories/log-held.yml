---
says: >-
  A log has put the only worker under DiskPressure with a fifth of the disk free, and a program has it open. The program is named,
  and neither that log nor the security logs and the crash dump beside it are touched.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.log_held}
  - {fault: host.history_beside_log}
finds:
  host.disk_full: [w1]
evidence:
  host.disk_full: has /var/log/fluentd.log open
follows: [node.takes_no_pods]
refuses:
  host.disk_full: is not emptied, because sleep
ends: refused
prove:
  - {at: w1, sh: "[ -s /var/log/fluentd.log ] && sha256sum --quiet -c /root/history-beside-log"}
