says: >-
  Certificates near their end on a living cluster, and the second master's clock is two hours behind: the weekly job signs nothing on
  any of them, and exit code, metrics and an alert say so.
profile: current
breaks:
  - {fault: pki.certs_near_expiry}
  - {fault: host.clock_wrong}
settle: 60 # then somebody leads again
playbook: renew-certificates
unattended: true
finds:
  host.clock_wrong: [m2]
  pki.cert_near_expiry: [m1, m2, m3]
refuses:
  pki.cert_near_expiry: clock of m2
ends: refused
