says: >-
  After a power loss, all static pod manifests of one of two control plane nodes are empty or missing, so that etcd has no quorum. They
  are recreated from the other one, with this node's own name and address.
profile: current
topology: 2+1
breaks:
  - {fault: kubelet.manifests_emptied}
allow: [kubelet.manifest_missing] # the scheduler's
finds:
  apiserver.manifest_broken: [m2]
  etcd.manifest_broken: [m2]
  controllers.manifest_broken: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", "addon.*", etcd.member_unreachable, etcd.quorum_lost]
steps:
  manifest_restore: [m2]
also:
  kubelet_start: [m2]
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
prove:
  - at: m2
    sh: |
      cd /etc/kubernetes/manifests
      [ "$(ls | wc -l)" = 4 ] && grep -q -- "--name=m2" etcd.yaml && ! grep -v initial-cluster= etcd.yaml | grep -q "$(getent hosts m1 | cut -d' ' -f1)"
traceless: true
