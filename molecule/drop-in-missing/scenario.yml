says: The kubelet of a worker is started without the flags of kubeadm. That is reported as the cause, and nothing is changed.
profile: current
topology: 1+1
breaks:
  - {fault: kubelet.drop_in_missing}
finds:
  kubelet.drop_in_missing: [w1]
follows: [kubelet.down, kubelet.cgroup_outdated, node.not_ready]
ends: refused
everyday: false # only in make test-all: nothing is repaired
