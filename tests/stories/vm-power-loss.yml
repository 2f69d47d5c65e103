---
says: >-
  Power cut on both nodes; then expired certificates everywhere. The worker has its own kernel. It boots with a journal to replay, a full
  disk, real swap, a disabled kubelet, and a clock that is months behind.
profile: v1.31
topology: 1+1
vm: [w1]
breaks:
  - {fault: host.time_server, at: [w1]} # m1 has the controller's kernel, and is no witness
  - {fault: incident.power_loss_with_a_machine}
allow: [host.clock_set, repair.apply=swap_off, repair.apply=service_start] # systemd-resolved fails on the full disk
finds:
  host.disk_full: [w1]
  host.swap_on: [w1]
  host.service_disabled: [w1]
  host.clock_wrong: [w1]
  pki.cert_expired: [m1]
  pki.kubeconfig_expired: [m1]
  kubelet.client_cert_expired: [m1, w1]
  pki.admin_kubeconfig_stale: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff", kubelet.bootstrap_kubeconfig_missing, kubelet.down,
          etcd.member_unreachable]
steps:
  clock_set: [w1]
  disk_space: [w1]
  service_start: [w1]
  swap_off: [w1]
  certs_renew: [m1]
  kubeconfig_refresh: [m1]
  kubelet_credential: [m1, w1]
  kubelet_start: [m1, w1]
also:
  service_start: [w1] # systemd-resolved, whose file only a running kubelet misses
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
undo: false
prove:
  - {at: w1, sh: "grep -q 'recovering journal' /run/initramfs/fsck.log"}
  - {at: w1, sh: "[ $(df -P / | awk 'NR == 2 { print $5 + 0 }') -lt 90 ]"}
  - {at: w1, sh: "[ $(wc -l </proc/swaps) = 1 ] && ! grep -q '^/swap.img' /etc/fstab"}
  - {at: w1, sh: "systemctl is-enabled kubelet && systemctl is-active kubelet"}
