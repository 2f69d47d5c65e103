says: >-
  One master has lost its etcd data, and the disks of both others are nearly full. A snapshot would take the last room of a member that
  the quorum needs: none is taken, and no member is removed.
profile: current
playbook: repair-etcd-member
breaks:
  - {fault: host.disk_low, at: [m1, m3]}
  - {fault: etcd.member_data_lost, at: [m2]}
finds:
  etcd.member_data_lost: [m2]
  host.disk_full: [m1, m3]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m2]
  etcd_member_replace: [m2]
leaves:
  etcd.member_data_lost: [m2]
  host.disk_full: [m1, m3]
ends: refused
prove:
  - {at: m1, sh: '! ls /var/lib/kuberevive/*/etcd-snapshot.db* 2>/dev/null'}
  - {at: m3, sh: '! ls /var/lib/kuberevive/*/etcd-snapshot.db* 2>/dev/null'}
