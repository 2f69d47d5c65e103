says: >-
  Every certificate of a living control plane ends in twenty days, and nobody is there: a machine beside the cluster renews them, one
  master after the other, because its timer's time has come. A client of the cluster sees nothing of it, and what never reads its
  certificate again is restarted. One API server advertises another machine's address. Before it has a key the job refuses and an
  alert fires; it forgets nothing, and is removed without a trace.
profile: current
breaks:
  - {fault: apiserver.advertised_elsewhere}
  - {fault: pki.certs_near_expiry}
settle: 60 # then somebody leads again
playbook: renew-certificates
served: true
unattended: true
finds:
  pki.cert_near_expiry: [m1, m2, m3]
steps:
  certs_renew: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
