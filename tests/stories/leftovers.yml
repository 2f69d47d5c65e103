says: >-
  What half-done repairs leave behind: controllers that never read their renewed kubeconfig, kubeconfigs of zero bytes, a learner
  nobody promoted, a cluster-admin's key on a worker, and a hardening script that was no good for Kubernetes.
profile: current
breaks:
  - {fault: pki.kubeconfig_zero_length, at: [m2]}
  - {fault: etcd.learner_stuck, at: [m3]}
  - {fault: kubelet.embedded_admin_credential, at: [w1]}
  - {fault: controllers.unauthorized, at: [m1]}
  - {fault: host.ip_forward_off, at: [w1]}
allow: [repair.apply=ip_forward]
finds:
  pki.cert_unreadable: [m2]
  etcd.learner_stuck: [m3]
  kubelet.embedded_admin_credential: [w1]
  controllers.unauthorized: [m1]
  host.ip_forward_off: [w1]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.member_unreachable]
steps:
  ip_forward: [w1]
  certs_renew: [m2]
  etcd_learner_promote: [m3]
  kubelet_credential: [w1]
  kubelet_start: [w1]
  controller_restart: [m1]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m2, m3]
  component_restart: [m1, m2, m3]
prove:
  - {at: w1, sh: "! grep -E 'client-(key|certificate)-data' /etc/kubernetes/kubelet.conf"}
  - {at: w1, sh: "for f in /var/lib/kubelet/pki/*.pem; do openssl x509 -noout -subject -in $f | grep kubernetes-admin && exit 1; done; exit 0"}
  - {at: w1, sh: "grep -qx 1 /proc/sys/net/ipv4/ip_forward && grep -q 'ip_forward = 1' /etc/sysctl.d/zz-kuberevive.conf"}
