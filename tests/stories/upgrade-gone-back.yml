says: >-
  kubeadm was killed between its two moves of the API server's manifest. The operator chooses to go back: the old API server runs
  again, on the new etcd, and kubeadm's prepared manifests are moved away.
profile: v1.33
topology: "1+0"
each_release: true
breaks:
  - {fault: upgrade.killed_before_apiserver}
allow: [upgrade.go_back]
finds:
  apiserver.manifest_broken: [m1]
  kubelet.upgrade_unfinished: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "addon.*"]
steps:
  manifest_restore: [m1]
  upgrade_undo: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
undo: false # no manifest of the only control plane node is taken back
prove:
  - at: m1
    sh: |
      [ "$(grep -l 'image: .*:v1.33.4$' /etc/kubernetes/manifests/* | wc -l)" = 3 ]
      grep 'image: .*etcd:3.6' /etc/kubernetes/manifests/etcd.yaml
      ls -d /var/lib/kuberevive/*/files/etc/kubernetes/tmp/kubeadm-upgraded-manifests*
