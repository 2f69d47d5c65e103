says: >-
  A certificate of zero bytes, a lost kubeconfig, a lost configuration, a lost line in /etc/hosts, one on each node. The operator has sudo
  without a password.
profile: current
user: ops
playbook: repair-kubelet
breaks:
  - {fault: kubelet.config_missing, at: [m2]}
  - {fault: kubelet.client_cert_empty, at: [m3]}
  - {fault: kubelet.kubeconfig_missing, at: [m1]}
  - {fault: kubelet.endpoint_unresolved, at: [w1]}
allow: [repair.apply=hosts_entry]
finds:
  kubelet.endpoint_unresolved: [w1]
  kubelet.config_missing: [m2]
  kubelet.client_cert_empty: [m3]
  kubelet.kubeconfig_missing: [m1]
follows: ["node.*", kubelet.down, kubelet.bootstrap_kubeconfig_missing]
steps:
  hosts_entry: [w1]
  kubelet_config: [m2]
  kubelet_credential: [m3]
  kubelet_kubeconfig: [m1]
  kubelet_start: [m1, m2, m3]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
traceless: true
