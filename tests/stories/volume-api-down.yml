says: >-
  After a power cut, the certificates have expired, and the disk of a database is missing on a worker whose kubelet runs. That kubelet is
  stopped, and the control plane is repaired without a consent. The database does not start.
profile: v1.31
topology: 1+1
breaks:
  - {fault: incident.volume_unmounted}
finds:
  host.volume_unmounted: [w1]
  host.mount_missing: [w1]
  kubelet.start_unsafe: [w1]
  pki.cert_expired: [m1]
  pki.kubeconfig_expired: [m1]
follows: ["kubelet.*", "pki.*", "etcd.*", "apiserver.*", "controllers.*", "node.*", "addon.*"]
steps:
  kubelet_hold: [w1]
  certs_renew: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
leaves:
  host.volume_unmounted: [w1]
  host.mount_missing: [w1]
  kubelet.down: [w1]
undo: false
ends: refused
prove:
  - {at: m1, sh: kubectl get --raw /readyz}
  - {at: w1, sh: '[ -z "$(ls -A /mnt/pgdata)" ] && ! systemctl -q is-active kubelet'}
