says: >-
  Certificates near their end, a disabled kubelet and a hardened kernel setting are repaired, the run is undone, and everything is
  repaired again.
profile: current
topology: 1+1
breaks:
  - {fault: host.ip_forward_off, at: [w1]}
  - {fault: pki.certs_near_expiry, at: [m1]}
  - {fault: host.service_disabled, at: [w1]}
finds:
  host.ip_forward_off: [w1]
  host.service_disabled: [w1]
  pki.cert_near_expiry: [m1]
follows: ["node.*", kubelet.down]
steps:
  ip_forward: [w1]
  service_start: [w1]
  certs_renew: [m1]
also: [kubelet_start, controller_restart, component_restart]
traceless: true
everyday: false # only in make test-all: the way back has tests of its own in three shells
