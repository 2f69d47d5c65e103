says: The certificates of a control plane and of its three etcd hosts are renewed while a client works.
profile: v1.34
layout: etcd-units
topology: 1+1
breaks:
  - {fault: pki.certs_near_expiry, at: [m1, e1, e2, e3]}
settle: 45 # then somebody leads again
playbook: renew-certificates
served: true
finds:
  pki.cert_near_expiry: [m1, e1, e2, e3]
steps:
  certs_renew: [m1, e1, e2, e3]
  controller_restart: [m1]
prove:
  - {at: e3, sh: "openssl x509 -noout -checkend $((364 * 86400)) -in $ETCD_CERT"}
