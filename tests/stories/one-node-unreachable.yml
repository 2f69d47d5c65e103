says: >-
  Every certificate of the control plane and of the kubelets has ended, and one master stays without power. The others
  are repaired as far as a quorum allows, and the report names it. A static pod beside the control plane's own has a token in its
  manifest, which never leaves its node.
profile: current
debug: true # with all debug switches on, no key and no token shows
breaks:
  - {fault: kubelet.static_pod_with_token, at: [m1]}
  - {fault: pki.certs_expired}
  - {fault: kubelet.client_cert_expired, at: [m1, m2, w1]}
  - {fault: host.service_disabled, at: [w1]}
"off": [m3]
finds:
  host.unreachable: [m3]
  host.service_disabled: [w1]
  pki.cert_expired: [m1, m2]
  pki.kubeconfig_expired: [m1, m2]
  kubelet.client_cert_expired: [m1, m2, w1]
follows: ["apiserver.*", "controllers.*", "node.*", kubelet.down, kubelet.bootstrap_kubeconfig_missing, etcd.member_unreachable]
steps:
  certs_renew: [m1, m2]
  kubelet_credential: [m1, m2, w1]
  service_start: [w1]
  kubelet_start: [m1, m2, w1]
also:
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
  controller_restart: [m1, m2]
  component_restart: [m1, m2]
ends: partly
