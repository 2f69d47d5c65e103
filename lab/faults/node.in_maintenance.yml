says: |
  Somebody is working on a node: it is cordoned, and its kubelet is stopped and disabled, so that a reboot does not start it.
nodes: [w1]
steps:
  - at: peer
    sh: kubectl --kubeconfig /etc/kubernetes/admin.conf cordon "$1"
  - fault: host.service_disabled
