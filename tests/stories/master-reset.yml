says: >-
  One master was reset, and a worker came up without the disk that its kubelet's files lie on. Both are named as what they are, and not
  one file is written on either.
profile: current
breaks:
  - {fault: kubelet.node_reset, at: [m2]}
  - {fault: host.mount_unit_failed, at: [w1]}
settle: 60 # then the reset master's lease is old
finds:
  kubelet.node_reset: [m2]
  host.mount_missing: [w1]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*"]
also:
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
leaves:
  kubelet.node_reset: [m2]
  host.mount_missing: [w1]
ends: refused
prove:
  - {at: m2, sh: "[ ! -e /etc/kubernetes/kubelet.conf ] && [ ! -e /var/lib/kubelet/config.yaml ] && [ ! -e /var/lib/kuberevive ]"}
  - {at: w1, sh: "[ -z \"$(find /var/lib/kubelet -name '*.pem')\" ] && [ ! -e /var/lib/kubelet/config.yaml ] && [ ! -e /var/lib/kuberevive ]"}
