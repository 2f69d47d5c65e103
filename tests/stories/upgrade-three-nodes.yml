says: >-
  The power failed during the upgrade of the second control plane node. kubeadm finishes that node, and then the third, with which it
  upgrades the add-ons.
profile: v1.33
topology: "3+0"
each_release: true
breaks:
  - {fault: upgrade.cut_on_second_node}
settle: 90
allow: [upgrade.finish]
finds:
  kubelet.upgrade_unfinished: [m2]
follows: [kubelet.manifests_outdated, "controllers.*", "node.*", "addon.*"]
steps:
  upgrade_finish: [m2, m3]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
undo: false # kubeadm changes files that no journal has
prove:
  - {at: m2, sh: "[ $(grep -l 'image: .*:v1.34.3$' /etc/kubernetes/manifests/* | wc -l) = 3 ]"}
  - {at: m3, sh: "[ $(grep -l 'image: .*:v1.34.3$' /etc/kubernetes/manifests/* | wc -l) = 3 ]"}
  - {at: m1, sh: "kubectl -n kube-system get daemonset kube-proxy -o yaml | grep 'kube-proxy:v1.34.3'"}
