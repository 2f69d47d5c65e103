says: >-
  The data of one etcd member differs from that of the two others, and etcd has not noticed it. With consent, that member is stopped and
  replaced, and its data is kept.
profile: current
breaks:
  - {fault: etcd.data_differs}
allow: [etcd.data_corrupt]
finds: {etcd.data_corrupt: [m1]}
follows: [etcd.member_data_lost, etcd.start_unsafe]
steps:
  etcd_hold: [m2]
  etcd_member_replace: [m2]
also:
  kubelet_start: [m1, m2]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
prove:
  - {at: m2, sh: "find /var/lib/kuberevive -path '*/var/lib/etcd/member/snap/db' | xargs grep -q kubeadm-c0nfig"}
traceless: true
