says: >-
  A namespace was deleted by mistake in a healthy cluster. With consent, the snapshot of last night is restored on one control plane node,
  and the others follow it.
profile: current
breaks:
  - {fault: incident.namespace_deleted}
playbook: restore-etcd
settings: {kuberevive_etcd_snapshot: /var/backups/etcd/nightly.db, kuberevive_etcd_restore: true}
allow: ["etcd.snapshot_restore=m1:/var/backups/etcd/nightly.db"]
finds:
  etcd.restore_asked: [m1]
steps:
  etcd_quorum_restore: [m1]
also:
  etcd_member_replace: [m1, m2, m3]
  kubelet_start: [m1, m2, m3]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
prove:
  # The kubelet has noticed that the API no longer knows the later pod.
  - {at: w1, sh: "for _ in $(seq 90); do ls -d /var/lib/kubelet/pods/*/containers/phantom || exit 0; sleep 1; done; exit 1"}
