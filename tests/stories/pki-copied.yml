says: >-
  Two control plane nodes have the certificates of the third one, and were rebooted. That is the cause of the outage, and they get
  certificates with their own names.
profile: v1.34
breaks:
  - {fault: pki.certs_copied}
settle: 50 # then the etcd members have refused each other
finds:
  pki.certs_copied: [m2, m3]
follows: [pki.names_missing, pki.served_cert_stale, etcd.member_unreachable, etcd.quorum_lost, "apiserver.*", "controllers.*", "node.*"]
steps:
  certs_renew: [m2, m3]
also:
  etcd_restart: [m1, m2, m3]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
prove:
  - {at: m2, sh: "openssl x509 -in /etc/kubernetes/pki/etcd/peer.crt -noout -checkip $(hostname -i) | grep -q 'does match'"}
