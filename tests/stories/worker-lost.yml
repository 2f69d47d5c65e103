says: A worker is off, and its pods stay Terminating. They are reported, and nothing is deleted without consent.
profile: legacy
topology: 1+1
breaks:
  - {fault: node.pods_terminating}
"off": [w1]
settle: 25 # then its lease is old
finds:
  host.unreachable: [w1]
  node.pods_terminating: [m1]
follows: [node.not_ready]
ends: refused
