---
says: >-
  On a worker with its own kernel, containerd has the cgroup driver cgroupfs, and the kubelet systemd. With consent, the setting is corrected,
  and the pods start again within their own cgroups.
profile: v1.31
topology: 1+1
vm: [w1]
healthy_first: true
breaks:
  - {fault: runtime.cgroupfs}
allow: [runtime.cgroup_driver]
finds:
  runtime.cgroup_driver: [w1]
follows: ["node.*", "addon.*", kubelet.pods_stuck]
steps:
  runtime_cgroup: [w1]
undo: false
prove:
  - {at: w1, sh: 'grep -q "^0::/kubepods.slice/" "/proc/$(pidof -s web)/cgroup"'}
