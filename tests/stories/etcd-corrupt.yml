says: >-
  etcd has raised the CORRUPT alarm and rejects every request, and there is no other member to compare its data with. The cause is named,
  its many consequences stand below it, and nothing is changed.
profile: current
topology: 1+0
breaks:
  - {fault: etcd.data_corrupt}
settle: 20
finds: {etcd.data_corrupt: [m1]}
follows: [etcd.member_unreachable, "apiserver.*", "controllers.*", "node.*"]
refuses: {etcd.data_corrupt: an operator must decide}
leaves: {etcd.data_corrupt: [m1]}
ends: refused
prove:
  - {at: m1, sh: "pgrep -x etcd && [ ! -e /var/lib/kuberevive ]"}
