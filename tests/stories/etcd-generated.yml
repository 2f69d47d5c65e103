says: >-
  The manifest of etcd of the only control plane node is empty, so that nobody can read the configuration of kubeadm. It is generated from
  the defaults, and is the same as before.
profile: current
topology: 1+0
breaks:
  - {fault: kubelet.only_etcd_manifest_emptied}
allow: [kubelet.manifest_generated]
finds:
  etcd.manifest_broken: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "etcd.*"]
steps:
  manifest_restore: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
prove:
  - {at: m1, sh: "diff -r /root/manifests /etc/kubernetes/manifests"}
