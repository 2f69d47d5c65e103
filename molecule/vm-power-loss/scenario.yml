---
says: >-
  Power cut on all four nodes; then a full disk, expired certificates everywhere, and a lost etcd member. The worker has its own kernel. It
  boots with a journal to replay, real swap, a disabled kubelet and a clock that is months behind.
profile: v1.31
vm: [w1]
breaks:
  - {fault: incident.power_loss_with_a_machine}
settle: 30
allow: [host.clock_set]
finds:
  host.disk_full: [m2]
  host.swap_on: [w1]
  host.service_disabled: [w1]
  host.clock_wrong: [w1]
  pki.cert_expired: [m1, m2, m3]
  pki.kubeconfig_expired: [m1, m2, m3]
  kubelet.client_cert_expired: [m1, m2, m3, w1]
  etcd.member_data_lost: [m2]
  pki.admin_kubeconfig_stale: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff", kubelet.bootstrap_kubeconfig_missing, kubelet.down,
          etcd.start_unsafe, etcd.member_unreachable]
steps:
  clock_set: [w1]
  disk_space: [m2]
  service_start: [w1]
  swap_off: [w1]
  certs_renew: [m1, m2, m3]
  kubeconfig_refresh: [m1]
  etcd_hold: [m2]
  kubelet_credential: [m1, m2, m3, w1]
  kubelet_start: [m1, m2, m3, w1]
  etcd_member_replace: [m2]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
undo: false
prove:
  - {at: w1, sh: "grep -q 'recovering journal' /run/initramfs/fsck.log"}
  - {at: w1, sh: "[ $(wc -l </proc/swaps) = 1 ] && ! grep -q '^/swap.img' /etc/fstab"}
  - {at: w1, sh: "systemctl is-enabled kubelet && systemctl is-active kubelet"}
