says: All three masters of a cluster with encrypted Secrets are lost. Their restore is killed twice, and no key shows in any output.
profile: legacy
encryption: aescbc
playbook: restore-cluster
backup: []
breaks:
  - {fault: host.reinstalled}
allow: ["backup.restore={backup}"]
debug: true
interrupt:
  - {at: m2, when: "timeout 10 sh -c 'until ls /var/lib/kuberevive/*/unfinished-rebuild; do sleep 0.05; done'"}
  - {at: m1, when: "timeout 10 sh -c 'until ls /var/lib/kuberevive/.restore-*/*.db; do sleep 0.05; done'"}
finds:
  kubelet.node_reset: [m1, m2, m3]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*", "runtime.*"]
steps:
  node_rebuild: [m1, m2, m3]
also:
  kubelet_start: [m1, m2, m3]
  service_start: [m1, m2, m3]
  etcd_hold: [m1, m2, m3]
  etcd_member_replace: [m1, m2, m3]
  etcd_quorum_restore: [one]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
