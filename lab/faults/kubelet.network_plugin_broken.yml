says: |
  A program of the network plugin on a worker was cut off while it was copied. Running pods are not affected, but those that replace the
  pods of the shop get no network.
nodes: [w1]
steps:
  - sh: cp -p /opt/cni/bin/bridge /root/bridge && truncate -s 40000 /opt/cni/bin/bridge
  - nodes: [m1]
    sh: kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop rollout restart deployment web
