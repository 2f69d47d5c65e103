says: >-
  One of two control plane nodes has lost its etcd data. Two members have no quorum without each other. It has no room for a copy
  of its data, either.
profile: current
topology: 2+0
playbook: restore-etcd
breaks:
  - {fault: etcd.leader_moved, at: [m1]}
  - {fault: etcd.quorum_lost, at: [m2]}
  - {fault: host.backup_disk_small}
allow: [etcd.quorum_restore=m1, node.restart_kubelet] # applications run, and no API server answers
finds:
  etcd.member_data_lost: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.quorum_lost, etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m2]
  etcd_quorum_restore: [m1]
  etcd_member_replace: [m2]
also:
  kubelet_relist: [m1, m2]
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
  controller_restart: [m1, m2]
prove:
  - {at: m1, sh: "cd /var/lib/kuberevive/*/etcd-copy/m2-* && sha256sum -c SHA256SUMS && grep 'commit index [0-9]' README"}
  - {at: m1, sh: "cd /var/lib/kuberevive/*/etcd-copy/m1-* && sha256sum -c SHA256SUMS && grep 'revision [0-9]' README"}
  - {at: m1, sh: "grep 'restored etcd at revision 1000[0-9]\\{6\\}' /var/lib/kuberevive/*/journal"}
