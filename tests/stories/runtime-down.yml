says: Docker was disabled on the worker; on a master its configuration has zero bytes, and comes back from a peer.
profile: legacy
breaks:
  - {fault: runtime.config_empty, at: [m2]}
  - {fault: runtime.down, at: [w1]}
finds:
  runtime.config_empty: [m2]
  host.service_disabled: [w1]
follows: ["apiserver.*", "controllers.*", "node.*", kubelet.down, runtime.down, etcd.member_unreachable]
steps:
  runtime_config: [m2]
  service_start: [w1]
also:
  kubelet_start: [m2, w1]
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
traceless: true
