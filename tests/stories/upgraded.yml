says: >-
  Packages were upgraded: a kubelet does not accept cgroup v1 any more, and containerd runs without its CRI plugin, which rejects the old
  configuration. On the same worker, pods of former power losses hold all addresses.
profile: current
topology: 1+1
breaks:
  - {fault: kubelet.pod_addresses_exhausted}
  - {fault: runtime.config_rejected}
  - {fault: kubelet.cgroup_outdated, at: [m1]}
settle: 75 # then the worker's kubelet has been restarted often enough
allow: [kubelet.cgroup_outdated, config.revert]
finds:
  kubelet.cgroup_outdated: [m1]
  runtime.config_empty: [w1]
  kubelet.pod_addresses_exhausted: [w1]
follows: [kubelet.pods_stuck, "node.*", "addon.*", kubelet.down, runtime.down, host.service_disabled]
steps:
  config_revert: [w1]
  pod_addresses: [w1]
  kubelet_cgroup: [m1]
  kubelet_start: [m1]
# systemd may start the kubelet of w1 before the run gets to it.
also:
  kubelet_start: [m1, w1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
prove:
  - {at: m1, sh: "grep -qx 'failCgroupV1: false' /var/lib/kubelet/config.yaml"}
  - {at: w1, sh: "[ $(ls /var/lib/cni/networks/lab | wc -l) -lt 50 ] && [ $(find /var/lib/kuberevive -path '*/cni/networks/*' | wc -l) -gt 200 ]"}
