says: >-
  Two manifests of the only control plane node are empty. One comes from a backup, kubeadm generates the other from the configuration
  that etcd has, and they are the same as before.
profile: current
topology: 1+0
breaks:
  - {fault: kubelet.only_manifests_emptied}
allow: [kubelet.manifest_generated]
finds:
  apiserver.manifest_broken: [m1]
  controllers.manifest_broken: [m1]
follows: ["apiserver.*", "controllers.*", "node.*"]
steps:
  manifest_restore: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
prove:
  - {at: m1, sh: "diff -r /root/manifests /etc/kubernetes/manifests"}
