---
says: >-
  The worker's own load balancer lists only a master that is gone. That line is named and rewritten with consent, and
  kubelet.conf stays as it is.
profile: v1.31
topology: "1+1"
layout: kubespray
breaks:
  - {fault: host.balancer_outdated}
settle: 70
allow: [config.connection, config.revert]
finds:
  network.balancer_outdated: [w1]
evidence:
  network.balancer_outdated: "/etc/nginx/nginx.conf:11: "
follows: ["node.*", "addon.*"]
steps:
  connection_setting: [w1]
prove:
  - {at: w1, sh: "grep -q 'server: https://localhost:' /etc/kubernetes/kubelet.conf"}
  - {at: w1, sh: "grep -q 'server m1 ' /etc/nginx/nginx.conf && ! grep 'server m0' /etc/nginx/nginx.conf"}
