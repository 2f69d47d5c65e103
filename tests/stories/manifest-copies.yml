says: >-
  The kubelet of one control plane node runs etcd and kube-scheduler from backups of their manifests, and on another an upgrade was
  interrupted before its image was pulled. The backups are moved away, and the upgrade is undone.
profile: current
breaks:
  - {fault: kubelet.manifest_copies}
  - {fault: kubelet.upgrade_interrupted}
allow: [kubelet.manifest_shadowed, kubelet.upgrade_undo]
finds:
  kubelet.manifest_shadowed: [m2]
  kubelet.upgrade_unfinished: [m3]
follows: [runtime.image_missing, "apiserver.*", "controllers.*", "node.*"]
steps:
  manifest_copy_remove: [m2]
  upgrade_undo: [m3]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
prove:
  - {at: m2, sh: "pgrep -ax etcd | grep -q heartbeat-interval=150 && pgrep -ax kube-scheduler | grep -q profiling=false"}
  - {at: m3, sh: "cd /etc/kubernetes && cmp manifests/kube-apiserver.yaml tmp/kubeadm-backup-manifests-*/kube-apiserver.yaml"}
