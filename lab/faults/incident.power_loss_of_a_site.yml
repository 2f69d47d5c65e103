---
says: |
  The power loss of incident.power_loss, with one control plane node and two workers. All certificates have expired, the operator's
  kubeconfig is outdated, the control plane node has swap on, one worker's kubelet is disabled, and the other worker's disk is full.
nodes: [all]
steps:
  - power: cut
  - fault: pki.certs_expired
    nodes: [m1]
  - fault: pki.admin_kubeconfig_stale
    nodes: [m1]
  - fault: kubelet.client_cert_expired
    nodes: [all]
  - fault: host.swap_on
    nodes: [m1]
  - fault: host.service_disabled
    nodes: [w1]
  - fault: host.disk_full
    nodes: [w2]
  - power: "on"
