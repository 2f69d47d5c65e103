says: >-
  One job, three clusters of one master each, two at once: one on 1.36, one on 1.20, and one whose machine is off. The one that cannot
  be reached stops no other, and the job's exit code is its.
profile: current
topology: 1+0
breaks:
  - {fault: pki.certs_near_expiry}
settle: 60 # then somebody leads again
playbook: renew-certificates
unattended: true
beside:
  - {name: fleet-legacy, profile: legacy, fault: pki.certs_near_expiry}
  - {name: fleet-off, profile: current, fault: pki.certs_near_expiry, cut: true}
finds:
  pki.cert_near_expiry: [m1]
steps:
  certs_renew: [m1]
  controller_restart: [m1]
