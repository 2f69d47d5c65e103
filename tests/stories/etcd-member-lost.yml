says: >-
  One master has lost its etcd data, which lay behind a link; the two others have a quorum. While its member is being replaced a second
  operator starts the same playbook: no member is removed twice, and whoever began it ends it. The new data lies behind the same link.
profile: current
playbook: repair-etcd-member
breaks:
  - {fault: etcd.data_behind_link, at: [m2]}
  - {fault: etcd.member_data_lost, at: [m2]}
meanwhile:
  - {at: m2, when: test -e /etc/kubernetes/kuberevive-held/etcd.yaml}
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
  - {at: m2, sh: '[ "$(readlink /var/lib/etcd)" = /data/etcd ] && [ -s /data/etcd/member/snap/db ]'}
