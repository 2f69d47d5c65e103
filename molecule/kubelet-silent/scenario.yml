says: A healthy kubelet does not report, and no check knows why. The reason from its log is reported, and nothing is changed.
profile: current
topology: 1+1
breaks:
  - {fault: kubelet.server_untrusted}
settle: 65 # then its lease is old
settings: {kuberevive_settle_seconds: 5}
finds:
  node.not_ready: [w1]
evidence:
  node.not_ready: "x509: certificate signed by unknown authority"
ends: refused
everyday: false # only in make test-all: nothing is repaired
