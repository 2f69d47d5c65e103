says: >-
  What still works, but not as before: the kubelet's configuration was cut off where it can still be read, a serving certificate lacks
  the name of the load balancer, every user can read the keys of a control plane node, and another has no admin.conf.
profile: current
breaks:
  - {fault: kubelet.config_cut, at: [w1]}
  - {fault: pki.names_missing, at: [m2]}
  - {fault: pki.key_readable, at: [m1]}
  - {fault: pki.admin_conf_missing, at: [m3]}
allow: [pki.admin_conf_missing]
finds:
  pki.admin_conf_missing: [m3]
  kubelet.config_missing: [w1]
  pki.names_missing: [m2]
  pki.key_readable: [m1]
follows: [pki.served_cert_stale]
steps:
  certs_renew: [m2, m3]
  key_mode: [m1]
  kubelet_config: [w1]
  kubelet_start: [w1]
also:
  component_restart: [m1, m2, m3]
  kubelet_backoff_reset: [m1, m2, m3]
prove:
  - {at: m1, sh: "[ \"$(stat -c %a /etc/kubernetes/pki/ca.key)\" = 600 ]"}
  - {at: m2, sh: "openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -text | grep -q DNS:api.lab.internal"}
  - {at: w1, sh: "grep -q ^staticPodPath: /var/lib/kubelet/config.yaml"}
traceless: true
