---
says: >-
  NodePorts that a firewall closes on the control plane and a resolver of the site give no finding. Applications that have never worked,
  one of them called coredns, only give warnings.
profile: v1.31
topology: 1+1
breaks:
  - {fault: network.functions_used}
  - {fault: network.node_ports_dropped, at: [m1]}
settle: 45 # then that coredns has crashed twice
finds:
  workload.down: [m1]
leaves:
  workload.down: [m1]
shows:
  - 'works\s[^:]*send\s+large\s+packets[^:]*reach\s+a\s+NodePort[^:]*resolve\s+outside\s+names'
  - '4 of 6 workloads run'
  - 'Deployment team/coredns, 0 of 1 pods: (CrashLoopBackOff|Error) on w1'
  - 'Deployment team/homeless, 0 of 1 pods: not scheduled'
