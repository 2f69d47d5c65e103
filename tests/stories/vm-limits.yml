---
says: >-
  On a worker with its own kernel, containerd has no inotify instance, the kubelet cannot start threads, and the kernel lacks the values of
  protectKernelDefaults. With consent, the limits are raised and the values set. They outlast a power cut, and the site's files stay.
profile: v1.31
topology: 1+1
vm: [w1]
breaks:
  - {fault: host.limits_lowered}
settle: 30
allow: [host.kernel_setting, host.unit_limit]
finds:
  host.kernel_limit: [w1]
  host.kernel_value: [w1]
  host.unit_limit: [w1]
evidence:
  host.unit_limit: fork rejected by pids controller
follows: [runtime.cri_not_loaded, kubelet.down, "node.*"]
steps:
  kernel_setting: [w1]
  unit_limit: [w1]
  runtime_start: [w1]
also:
  kubelet_start: [w1]
undo: false
prove:
  - {at: w1, sh: 'grep -qx "protectKernelDefaults: true" /var/lib/kubelet/config.yaml'}
  - {at: w1, sh: 'grep -q "instances = 3" /etc/sysctl.d/zz-tuning.conf'}
rebooted: [w1]
