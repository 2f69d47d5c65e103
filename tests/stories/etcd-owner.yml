says: >-
  etcd on one master runs as a user of its own, and its data came back from a backup as root's. It gets its owner back, and nothing is
  replaced.
profile: current
playbook: repair-etcd-member
breaks:
  - {fault: etcd.data_owner_wrong}
finds:
  etcd.data_owner_wrong: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.member_unreachable]
steps:
  etcd_data_owner: [m2]
also:
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
prove:
  - {at: m2, sh: '[ "$(stat -c "%u %a" /var/lib/etcd/member/snap/db)" = "1500 600" ]'}
traceless: true
