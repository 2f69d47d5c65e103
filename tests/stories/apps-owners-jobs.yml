---
says: >-
  Since a power cut, an operator's database has no pod, a bare ReplicaSet crashes, a Job is dead and two CronJobs fail. Each is named.
  A database that is back, a hibernated one, a finished Job and a suspended CronJob are not.
profile: v1.31
topology: 1+1
breaks:
  - {fault: workload.owners_and_jobs}
settings:
  kuberevive_required_workloads: [cluster/erp/orders, cronjob/erp/report, clusters.db.example.org/erp/lost]
  kuberevive_settle_seconds: 20
finds:
  workload.down: [m1]
  workload.job_failed: [m1]
  workload.required_down: [m1]
leaves:
  workload.down: [m1]
  workload.job_failed: [m1]
  workload.required_down: [m1]
ends: refused
shows:
  - 'erp/cache and erp/ledger are down\.'
  - 'Cluster\s+erp/ledger\s+has\s+0\s+of\s+1\s+ready\s+pods'
  - 'ReplicaSet\s+erp/cache\s+has\s+0\s+of\s+1\s+ready\s+pods\s+since\s+the\s+boot\s+of\s+w1'
  - 'Job\s+erp/migrate\s+ran\s+during\s+the\s+boot\s+of\s+w1'
  - 'CronJob\s+erp/dump\s+has\s+not\s+succeeded\s+since\s+the\s+boot\s+of\s+w1'
  - 'required\s+CronJob\s+erp/report\s+fails:\s+ERROR:\s+no\s+such\s+file'
  - 'clusters/erp/lost\s+does\s+not\s+exist'
  - '(?s)\A(?!.*(Cluster|Job)\s+erp/(orders|archive|setup|paused))'
  - 'Verdict: 4 critical'
