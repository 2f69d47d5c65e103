says: >-
  etcd on one master runs as a user of its own, and its data directory is empty and root's, as on a new disk. The directory is given to
  that user, and the member is replaced.
profile: current
playbook: repair-etcd-member
breaks:
  - {fault: etcd.data_owner_wrong}
  - {fault: etcd.member_data_lost}
finds:
  etcd.member_data_lost: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m2]
  etcd_member_replace: [m2]
also:
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
prove:
  - {at: m2, sh: '[ "$(stat -c "%u %a" /var/lib/etcd)" = "1500 700" ]'}
