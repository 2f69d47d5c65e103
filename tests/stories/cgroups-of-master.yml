---
says: >-
  On the only master, a file that containerd imports has the cgroup driver systemd, and no container starts. All kubelets have cgroupfs, so
  containerd is corrected, with consent, and the control plane comes back.
profile: v1.31
topology: 1+1
breaks:
  - {fault: runtime.systemd_cgroups}
settle: 40
allow: [runtime.cgroup_driver]
finds:
  kubelet.cgroup_driver: [m1]
evidence:
  kubelet.cgroup_driver: containerd needs SystemdCgroup = false
follows: [etcd.member_unreachable, "apiserver.*", "controllers.*", "node.*", kubelet.pods_stuck]
steps:
  runtime_cgroup: [m1]
undo: false
prove:
  - {at: m1, sh: "grep -q 'SystemdCgroup = false' /etc/containerd/site/cri.toml && grep -qx 'cgroupDriver: cgroupfs' /var/lib/kubelet/config.yaml"}
