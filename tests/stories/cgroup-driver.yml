says: >-
  A worker's kubelet exits immediately, because its cgroup driver is not that of Docker. It gets the one that Docker uses.
profile: legacy
topology: 1+1
breaks:
  - {fault: kubelet.cgroup_driver}
settle: 30
finds:
  kubelet.cgroup_driver: [w1]
follows: ["node.*", kubelet.down]
steps:
  kubelet_cgroup: [w1]
  kubelet_start: [w1]
prove:
  - {at: w1, sh: "grep -qx 'cgroupDriver: cgroupfs' /var/lib/kubelet/config.yaml"}
