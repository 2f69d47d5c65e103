---
says: >-
  Teams have broken their applications in seven ways, and then their node lost its power. They are listed as their own matter, and only
  give warnings.
profile: v1.31
layout: shop
topology: 1+1
breaks:
  - {fault: workload.broken_by_teams}
  - {fault: node.rebooted, at: [w1]}
settle: 60
finds: {workload.down: [m1]}
leaves: {workload.down: [m1]}
shows:
  - 'team/crashes, team/gave-up, [^.]*are\s+down\.\s+[^.]*cluster\s+works,\s+but'
  - 'Verdict: 0 critical, \d+ warnings[^.]*\. 9 of 16 workloads run'
  - 'Deployment team/crashes, 0 of 1 pods: \w+ on w1, since [^;]*;\s+not\s+the\s+cluster.s\s+fault'
  - 'DaemonSet team/unready, 0 of 1 pods: runs, but is not ready on w1, since [^;]*;\s+not\s+the\s+cluster.s\s+fault'
prove:
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf -n team get pod/gave-up pod/done"}
