says: A kubelet does not rotate its client certificate, which expires in twenty days. The weekly renewal replaces it.
profile: current
topology: 1+1
breaks:
  - {fault: kubelet.client_cert_near_expiry}
playbook: renew-certificates
finds:
  kubelet.client_cert_near_expiry: [w1]
steps:
  kubelet_credential: [w1]
  kubelet_start: [w1]
prove:
  - {at: w1, sh: openssl x509 -in /var/lib/kubelet/pki/kubelet-client-current.pem -noout -checkend 31000000}
everyday: false # only in make test-all: compound-1-31 plays the same steps for expired certificates
