says: >-
  Two edits by hand: the only API server is told to read a file that its pod does not mount, and containerd's configuration on the worker
  defines a table twice. Both are corrected with consent, and what the operator wanted is kept.
profile: v1.34
topology: 1+1
breaks:
  - {fault: runtime.table_twice}
  - {fault: apiserver.file_unmounted}
settle: 60 # then the old kube-apiserver has ended, and the new one has failed
allow: [config.revert]
finds:
  runtime.config_empty: [w1]
  apiserver.down: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "addon.*", kubelet.down, runtime.down, host.service_disabled]
steps:
  config_revert: [m1, w1]
also:
  kubelet_start: [m1, w1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
prove:
  - {at: w1, sh: "[ $(grep -c config_path /etc/containerd/config.toml) = 1 ] && grep -q /etc/containerd/certs.d /etc/containerd/config.toml"}
  - {at: m1, sh: "[ $(grep -c /etc/kubernetes/tokens.csv /etc/kubernetes/manifests/kube-apiserver.yaml) = 3 ]"}
