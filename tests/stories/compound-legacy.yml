says: The same power loss on Kubernetes 1.20 with Docker.
profile: legacy
breaks:
  - {fault: incident.power_loss}
finds:
  host.disk_full: [m2]
  host.swap_on: [m3]
  host.service_disabled: [w1]
  pki.cert_expired: [m1, m2, m3]
  pki.kubeconfig_expired: [m1, m2, m3]
  kubelet.client_cert_expired: [m1, m2, m3, w1]
  etcd.member_data_lost: [m2]
  pki.admin_kubeconfig_stale: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff", kubelet.bootstrap_kubeconfig_missing, kubelet.down,
          runtime.down, etcd.start_unsafe, etcd.member_unreachable]
steps:
  disk_space: [m2]
  service_start: [w1]
  swap_off: [m3]
  certs_renew: [m1, m2, m3]
  kubeconfig_refresh: [m1]
  etcd_hold: [m2]
  kubelet_credential: [m1, m2, m3, w1]
  kubelet_start: [m1, m2, m3, w1]
  etcd_member_replace: [m2]
# Docker gives up on the full disk when it is started often enough before anybody looks.
also:
  runtime_start: [m2]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
# No consent is given, so swap is off, and its line stays in the site's fstab.
leaves:
  host.swap_on: [m3]
prove:
  - {at: m2, sh: "[ $(df -P / | awk 'NR == 2 { print $5 + 0 }') -lt 90 ]"}
  - {at: m3, sh: "[ -z \"$(swapon --show)\" ] && grep -q '^/swap.img' /etc/fstab"}
  - {at: w1, sh: "systemctl is-enabled kubelet && systemctl is-active kubelet"}
each_release: true
