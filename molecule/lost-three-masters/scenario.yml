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
also: [kubelet_start, service_start, etcd_hold, etcd_member_replace, etcd_quorum_restore, kubelet_backoff_reset,
       controller_backoff_reset, controller_restart, component_restart, kubelet_relist]
