says: The weekly renewal on a cluster with 2 GiB in etcd. A client of the cluster sees nothing of it.
profile: v1.34
encryption: aescbc
database: 2048
breaks:
  - {fault: pki.certs_near_expiry}
settle: 60 # then somebody leads again
playbook: renew-certificates
served: true
finds:
  pki.cert_near_expiry: [m1, m2, m3]
steps:
  certs_renew: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
shows: ['etcd snapshot: [\d.]+ .iB of 2\.\d GiB \(\d+ %\), about \d+ (s|min) left']
traceless: true
