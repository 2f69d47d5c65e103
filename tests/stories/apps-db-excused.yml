---
says: >-
  Since a power cut, a database crashes and the pod of a virtual machine is Failed. Both are findings, although the database's manifest was
  applied again since, and although no built-in workload owns the other pod.
profile: v1.31
topology: 1+1
breaks:
  - {fault: workload.database_applied_again}
settings: {kuberevive_settle_seconds: 20}
finds: {workload.down: [m1]}
leaves: {workload.down: [m1]}
ends: refused
shows:
  - 'store/db and store/erp are down\. The cluster is not healthy'
  - 'StatefulSet\s+store/db\s+has\s+0\s+of\s+1\s+ready\s+pods[^:]*the\s+boot\s+of\s+w1[^:]*:\s+PANIC:\s+could\s+not\s+locate'
  - 'ConfigMap\s+store/erp\s+has\s+0\s+of\s+1\s+ready\s+pods\s+since\s+the\s+boot\s+of\s+w1'
  - 'store/virt-launcher-erp'
  - 'Verdict: 2 critical'
