---
says: >-
  Required applications print passwords in their logs, a termination message, a probe and a hook. No report and no evidence has one of
  them, or the line of another team's pod, but the causes of the crashes are shown.
profile: v1.31
topology: 1+1
breaks:
  - {fault: workload.logs_passwords}
settings:
  kuberevive_required_workloads: [erp/pg, erp/report, erp/probed, erp/hooked]
  kuberevive_save_evidence: true
  kuberevive_settle_seconds: 10
finds: {workload.required_down: [m1], workload.down: [m1]} # the other team's pod is a warning
leaves: {workload.required_down: [m1], workload.down: [m1]}
ends: refused
shows:
  - 'FATAL: lock file "postmaster\.pid" is empty'
