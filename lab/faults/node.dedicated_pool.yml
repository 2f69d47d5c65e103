---
says: A worker is kept for payment data by a taint, and has no application yet. That is no fault.
nodes: [w2]
steps:
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api taint node "$1" dedicated=pci:NoSchedule
      $api drain "$1" --ignore-daemonsets --disable-eviction --grace-period=2 --timeout=120s
      $api uncordon "$1"
      $api -n shop rollout status deployment/web --timeout=120s
