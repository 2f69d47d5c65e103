says: >-
  The control plane runs as systemd units. One etcd member has logged over 500 lines since the boot when its write-ahead log is
  corrupted. The reason is found at the end of its journal, and the member is replaced; its old data is kept.
profile: current
control_plane: units
playbook: repair-etcd-member
breaks:
  - {fault: etcd.wal_corrupted_late}
finds:
  etcd.member_data_lost: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m2]
  etcd_member_replace: [m2]
prove:
  - {at: m2, sh: "find /var/lib/kuberevive -name '*.wal' | grep -q ."}
  - {at: m2, sh: "! ls /etc/systemd/system/*.d/90-kuberevive-hold.conf"}
  - {at: m2, sh: "grep -q -- --initial-cluster-state=existing /etc/systemd/system/etcd.service"}
