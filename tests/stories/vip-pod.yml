says: >-
  A static pod holds the virtual IP of the API server with admin.conf, as kube-vip does, and has started with expired certificates.
  Their renewal alone would leave the address dead, so the pod is restarted.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.virtual_ip_pod}
  - {fault: pki.certs_expired}
settle: 60 # a kubelet whose API server has no address starts its static pods slowly
finds:
  pki.cert_expired: [m1]
  pki.kubeconfig_expired: [m1]
evidence:
  pki.virtual_ip_lost: /etc/kubernetes/admin.conf has expired
follows: [pki.virtual_ip_lost, kubelet.endpoint_unreachable, "apiserver.*", "controllers.*", "node.*", etcd.member_unreachable]
steps:
  certs_renew: [m1]
  static_pod_restart: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
prove:
  - {at: m1, sh: "ip -o address show dev eth0 | grep -F .100/32"}
  - {at: w1, sh: "ss -Htnp state established | grep -F .100:6443 | grep kubelet"}
