says: >-
  The power loss on a cluster whose etcd runs on three machines without a kubelet, configured by --config-file. The key of its CA stays on
  the one that has it.
profile: v1.34
layout: etcd-units
topology: 1+1
breaks:
  - {fault: incident.power_loss_with_etcd_hosts}
finds:
  host.disk_full: [e2]
  host.service_disabled: [w1]
  pki.cert_expired: [m1, e1, e2, e3]
  pki.kubeconfig_expired: [m1]
  kubelet.client_cert_expired: [m1, w1]
  etcd.member_data_lost: [e2]
  pki.admin_kubeconfig_stale: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", kubelet.bootstrap_kubeconfig_missing, kubelet.down, etcd.start_unsafe,
          etcd.member_unreachable]
steps:
  disk_space: [e2]
  service_start: [w1]
  certs_renew: [m1, e1, e2, e3]
  kubeconfig_refresh: [m1]
  etcd_hold: [e2]
  kubelet_credential: [m1, w1]
  kubelet_start: [m1, w1]
  etcd_member_replace: [e2]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
  etcd_restart: [e1, e2, e3]
prove:
  - {at: m1, sh: &keyless '[ ! -e "${ETCD_CA%.crt}.key" ] && ! ls /var/lib/kuberevive/*/requested.*'}
  - {at: e2, sh: *keyless}
  - {at: e3, sh: *keyless}
