says: >-
  A snapshot was restored on each control plane node alone, so that there are three clusters with the same IDs. The report shows what only
  each of them has, and nothing is changed.
profile: v1.34
breaks:
  - {fault: etcd.restored_on_each}
finds:
  etcd.members_disagree: [m1]
evidence:
  etcd.members_disagree: configmaps/default/only-on-m2
ends: refused
everyday: false # only in make test-all: unit tests judge three such members
