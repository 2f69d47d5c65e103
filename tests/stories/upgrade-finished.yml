says: >-
  The power failed during an upgrade, and has left the manifest of the new etcd empty. etcd comes back in the version of its data, and
  kubeadm finishes the upgrade. The API server keeps its edits by hand, so it still reads the Secrets and passes its probes.
profile: v1.33
topology: "1+0"
each_release: true
breaks:
  - {fault: upgrade.cut_after_etcd}
settle: 45
allow: [upgrade.finish]
finds:
  etcd.manifest_broken: [m1]
  kubelet.upgrade_unfinished: [m1]
follows: ["etcd.*", "apiserver.*", "controllers.*", "node.*", "addon.*"]
steps:
  manifest_restore: [m1]
  upgrade_finish: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
shows: ["The upgrade from v1.33.4 to v1.34.3 has finished the control plane"]
undo: false # kubeadm changes files that no journal has
prove:
  - at: m1
    sh: |
      [ "$(grep -l 'image: .*:v1.34.3$' /etc/kubernetes/manifests/* | wc -l)" = 3 ]
      pgrep -ax kube-apiserver | grep -q -e --encryption-provider-config
      ! grep -q httpGet /etc/kubernetes/manifests/kube-apiserver.yaml || exit 1
      kubectl get secrets -A -o name
      kubectl -n kube-system get configmap kubeadm-config -o yaml | grep 'kubernetesVersion: v1.34.3'
      kubectl -n kube-system get daemonset kube-proxy -o yaml | grep 'kube-proxy:v1.34.3'
