---
like: balancer-outdated
says: >-
  The worker's load balancer lists a master that is gone, and also rejects every client. New backends do not help, and are
  taken back. On the master, kube-vip's mount has made super-admin.conf a directory, which stays empty.
breaks:
  - {fault: pki.kubeconfig_is_directory}
  - {fault: host.balancer_rejects}
  - {fault: host.balancer_outdated}
finds:
  network.balancer_outdated: [w1]
  pki.kubeconfig_is_directory: [m1]
evidence:
  pki.kubeconfig_is_directory: admin.conf instead
fails:
  connection_setting: [w1]
shows: ["taken back, because it did not help: the connection from kubelet", "kube-vip mounts it"]
ends: refused
undo: false # no change is left
prove:
  - {at: w1, sh: "grep -q 'server: https://localhost:' /etc/kubernetes/kubelet.conf && systemctl is-active kubelet"}
  - {at: w1, sh: "grep -q 'server m0 ' /etc/nginx/nginx.conf && grep -qsx haproxy /proc/[0-9]*/comm"}
  - {at: m1, sh: "find /etc/kubernetes/super-admin.conf -maxdepth 0 -type d -empty | grep ."}
