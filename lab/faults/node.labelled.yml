says: The nodes have a label and a taint of the operator's. That is no fault.
nodes: [m1]
steps:
  - sh: |
      kubectl label nodes --all example.test/rack=7 >/dev/null
      kubectl taint nodes --all example.test/slow=yes:PreferNoSchedule >/dev/null
