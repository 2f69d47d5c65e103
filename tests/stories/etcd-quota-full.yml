says: >-
  The objects in etcd fill its quota. After compaction, etcd still refuses every write; with consent, the quota is raised, one member at
  a time.
profile: current
playbook: repair-etcd-member
breaks:
  - {fault: etcd.quota_full}
allow: [etcd.quota_raise]
finds:
  etcd.no_space: [m1]
follows: ["apiserver.*", "controllers.*", "node.*"]
steps:
  etcd_defragment: [m1]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
prove:
  - {at: m3, sh: "grep -q -e --quota-backend-bytes=2147483648 /etc/kubernetes/manifests/etcd.yaml"}
