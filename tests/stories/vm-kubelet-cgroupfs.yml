---
says: >-
  On a worker with its own kernel, the kubelet has the cgroup driver cgroupfs, and containerd systemd. With consent, the kubelet is corrected,
  and containerd's file stays as it is.
profile: v1.31
topology: 1+1
vm: [w1]
breaks:
  - {fault: kubelet.cgroupfs}
settle: 90
allow: [runtime.cgroup_driver]
finds:
  kubelet.cgroup_driver: [w1]
follows: ["node.*", kubelet.pods_stuck]
steps:
  runtime_cgroup: [w1]
undo: false
prove:
  - {at: w1, sh: 'grep -q "^0::/kubepods.slice/" "/proc/$(pidof -s web)/cgroup" && grep -q "SystemdCgroup = true" /etc/containerd/config.toml'}
