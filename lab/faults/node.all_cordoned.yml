---
says: An upgrade tainted the worker, drained all nodes, and failed. All are Ready; DNS and the applications are Pending.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api taint node w1 upgrade=running:NoSchedule
      $api drain -l kubernetes.io/hostname --ignore-daemonsets --disable-eviction --grace-period=2 --timeout=120s
