says: |
  Nothing is broken: a worker was drained for maintenance, and its pods run elsewhere.
nodes: [w1]
steps:
  - at: peer
    sh: kubectl --kubeconfig /etc/kubernetes/admin.conf drain "$1" --ignore-daemonsets --timeout=120s
