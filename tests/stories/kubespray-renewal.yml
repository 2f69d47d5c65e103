says: The certificates of Kubespray's layout are renewed while a client works. Those of etcd had ten years, and get ten years.
profile: v1.31
layout: kubespray
breaks:
  - {fault: pki.certs_near_expiry}
settle: 45 # then somebody leads again
playbook: renew-certificates
served: true
finds:
  pki.cert_near_expiry: [m1, m2, m3]
steps:
  certs_renew: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
also:
  component_restart: [m1, m2, m3]
prove:
  - {at: m3, sh: "openssl x509 -noout -checkend $((3648 * 86400)) -in $ETCD_CERT"}
