---
says: >-
  The operator requires a workload that runs, one that its team has broken, one that does not exist, a URL that answers and one that does
  not. Those that fail decide the exit code.
profile: v1.31
topology: 1+1
breaks:
  - {fault: network.functions_used}
settings:
  kuberevive_required_workloads: [deployment/shop/web, team/coredns, shop/wbe]
  kuberevive_required_urls: # at the address of w1
    - "http://{{ ansible_host | regex_replace('[0-9]+$', '21') }}:30080/"
    - "http://{{ ansible_host | regex_replace('[0-9]+$', '21') }}:30082/"
  kuberevive_settle_seconds: 30
finds:
  workload.down: [m1]
  workload.required_down: [m1]
  workload.url_failed: [m1]
leaves:
  workload.down: [m1]
  workload.required_down: [m1]
  workload.url_failed: [m1]
ends: refused
shows:
  - 'required\s+Deployment\s+team/coredns\s+has\s+0\s+of\s+1'
  - 'shop/wbe\s+does\s+not\s+exist'
  - ':30082/\s+fails'
  - 'Verdict: 3 critical'
