says: >-
  After a power cut, the certificates have expired. A sound worker has an empty hostPath, a local volume whose path it has lost, and an
  unplugged USB disk. Its kubelet is not stopped, and the cluster comes back without a question.
profile: v1.31
topology: 1+1
breaks:
  - {fault: incident.empty_directories}
finds:
  host.mount_missing: [w1]
  pki.cert_expired: [m1]
  pki.kubeconfig_expired: [m1]
follows: [kubelet.endpoint_unreachable, "kubelet.client_*", "pki.*", "etcd.*", "apiserver.*", "controllers.*", "node.*", "addon.*"]
steps:
  certs_renew: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
leaves:
  host.mount_missing: [w1]
undo: false
prove:
  - {at: m1, sh: kubectl -n store wait --for=condition=Ready pod/db-0 pod/inbox-0 --timeout=60s}
  - {at: w1, sh: '[ "$(wc -l </srv/orders/orders)" = 30 ] && [ "$(journalctl -b -u kubelet | grep -c "Stopping kubelet")" = 0 ]'}
