says: >-
  The worker's own load balancer lists only a master that is gone. Its kubelet.conf is suspected and changed with consent;
  that does not help, and is taken back. On the master, kube-vip's mount has made super-admin.conf a directory, which stays empty.
profile: v1.31
topology: "1+1"
layout: kubespray
breaks:
  - {fault: pki.kubeconfig_is_directory}
  - {fault: host.balancer_outdated}
settle: 70
allow: [config.revert]
finds:
  node.not_ready: [w1]
  pki.kubeconfig_is_directory: [m1]
evidence:
  pki.kubeconfig_is_directory: admin.conf instead
follows: ["addon.*"]
steps:
  config_revert: [w1]
fails:
  config_revert: [w1]
shows: ["did not help against", "kube-vip mounts it"]
ends: refused
undo: false # no change is left
prove:
  - {at: w1, sh: "grep -q 'server: https://localhost:' /etc/kubernetes/kubelet.conf && systemctl is-active kubelet"}
  - {at: m1, sh: "find /etc/kubernetes/super-admin.conf -maxdepth 0 -type d -empty | grep ."}
everyday: false # only in make test-all: nothing is repaired
