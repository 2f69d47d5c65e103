says: >-
  What a reboot brings out: a host name that DHCP gave, flags that the upgraded kubelet does not have any more, a kernel module that
  was once loaded by hand, and containerd's configuration as its package brought it. The CNI configuration is empty, which the kubelet
  cannot report yet.
profile: current
topology: 1+1
breaks:
  - {fault: host.bridge_unfiltered, at: [w1]}
  - {fault: kubelet.host_name_changed, at: [w1]}
  - {fault: kubelet.flag_rejected, at: [m1]}
  - {fault: runtime.cri_disabled, at: [w1]}
  - {fault: kubelet.network_config_empty, at: [w1]}
allow: [repair.apply=bridge_netfilter, repair.apply=host_name]
finds:
  runtime.config_empty: [w1]
  host.bridge_unfiltered: [w1]
  kubelet.host_name_changed: [w1]
  kubelet.flag_rejected: [m1]
  kubelet.network_config_missing: [w1]
follows: [kubelet.pods_stuck, "node.*", kubelet.down, runtime.down]
steps:
  bridge_netfilter: [w1]
  runtime_config: [w1]
  kubelet_flags: [m1]
  host_name: [w1]
  kubelet_start: [m1, w1]
  network_config: [w1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
prove:
  - {at: w1, sh: "grep -qF 10.244.1.0/24 /etc/cni/net.d/10-lab.conflist"}
  - {at: w1, sh: '[ "$(hostname)" = w1 ] && grep -qx w1 /etc/hostname && grep -qx 1 /proc/sys/net/bridge/bridge-nf-call-iptables'}
  - {at: m1, sh: "grep -q -- --node-ip= /var/lib/kubelet/kubeadm-flags.env && ! grep -E 'network-plugin|pod-infra' /var/lib/kubelet/kubeadm-flags.env"}
