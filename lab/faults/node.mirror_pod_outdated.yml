says: |
  An operator has put a finalizer on all pods, and somebody deleted that of the scheduler. The scheduler runs, but its pod stays Terminating.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api patch pod "kube-scheduler-$1" -p '{"metadata":{"finalizers":["example.com/keep"]}}'
      $api delete pod "kube-scheduler-$1" --wait=false
