says: >-
  Certificates near their end on a living cluster, and the second master's API server does not come back with its new one: its old
  ones return, the run stops, the third master is not touched; exit code, metrics and an alert of the job say that it failed.
profile: current
breaks:
  - {fault: pki.certs_near_expiry}
  - {fault: apiserver.rejects_new_certificate, at: [m2]}
settle: 60 # then somebody leads again
playbook: renew-certificates
unattended: true
finds:
  pki.cert_near_expiry: [m1, m2, m3]
steps:
  certs_renew: [m1, m2, m3]
also: # where the certificates are new
  controller_restart: [m1, m2, m3]
fails:
  certs_renew: [m2]
