---
says: >-
  A required application is down, and the certificates end in twenty days. The backup and the renewal succeed with exit code 0, and the
  report says what is down and that the renewal is not the cause.
profile: v1.31
topology: 1+1
backup: [workload.ledger_sealed]
breaks:
  - {fault: pki.certs_near_expiry, at: [m1]}
settle: 60 # then somebody leads again
playbook: renew-certificates
settings:
  kuberevive_required_workloads: [store/ledger]
  kuberevive_settle_seconds: 60
finds:
  pki.cert_near_expiry: [m1]
  workload.required_down: [m1]
steps:
  certs_renew: [m1]
  controller_restart: [m1]
leaves:
  workload.required_down: [m1]
undo: false # other scenarios undo a renewal
shows:
  - 'store/ledger is down\. The cluster is not healthy\. The renewal has succeeded, and is not the cause'
