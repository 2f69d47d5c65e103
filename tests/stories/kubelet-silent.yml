says: Healthy kubelets do not report, and no check knows why. The reason from their logs is reported, and nothing is changed.
profile: current
topology: 1+1
breaks:
  - {fault: kubelet.server_untrusted, at: [m1, w1]}
settle: 70 # then their leases are old, and the nodes not Ready
settings: {kuberevive_settle_seconds: 5}
finds:
  node.not_ready: [m1, w1]
evidence:
  node.not_ready: "x509: certificate signed by unknown authority"
ends: refused
