says: >-
  One kubelet's own serving certificate ends in twenty days; two others ask the cluster for theirs since serverTLSBootstrap is on, and
  nobody approves it. Among the requests is a forged one of each node, for the API server's own name: it stays as it is.
  The fourth kubelet does not rotate its client certificate, which expires in twenty days.
profile: current
breaks:
  - {fault: kubelet.client_cert_near_expiry, at: [m1]}
  - {fault: kubelet.serving_near_expiry, at: [m2]}
  - {fault: kubelet.serving_requests_pending, at: [m3, w1]}
playbook: renew-certificates
finds:
  kubelet.client_cert_near_expiry: [m1]
  kubelet.serving_cert_near_expiry: [m2]
  kubelet.serving_csr_pending: [m3, w1]
  kubelet.serving_csr_unexpected: [m3, w1]
steps:
  kubelet_credential: [m1]
  kubelet_start: [m1]
  kubelet_serving: [m2]
  kubelet_serving_approve: [m3, w1]
leaves:
  kubelet.serving_csr_unexpected: [m3, w1]
prove:
  - {at: m1, sh: openssl x509 -in /var/lib/kubelet/pki/kubelet-client-current.pem -noout -checkend 31000000}
  - at: m1
    sh: |
      set -eu
      export KUBECONFIG=/etc/kubernetes/admin.conf
      row='{{.metadata.name}} {{.spec.username}} {{.spec.signerName}}{{range .status.conditions}} {{.type}}{{end}}{{"\n"}}'
      state() { kubectl get csr -o go-template="{{range .items}}$row{{end}}"; }
      state
      for node in m3 w1; do
        state | grep -qx "forged-$node system:node:$node kubernetes.io/kubelet-serving"
        [ "$(state | grep -c "^csr-[a-z0-9]* system:node:$node kubernetes.io/kubelet-serving Approved\$")" = 1 ]
      done
      for node in m3 w1; do kubectl get --raw "/api/v1/nodes/$node/proxy/healthz" | grep -qx ok; done
  - &signed
    at: m3
    sh: |
      set -eu
      at=$(hostname -I | tr ' ' '\n' | grep '^10\.77\.')
      shown=$(echo | openssl s_client -connect "$at:10250" -CAfile /etc/kubernetes/pki/ca.crt -verify_return_error 2>/dev/null)
      printf '%s\n' "$shown" | openssl x509 -noout -subject -ext subjectAltName | tr -d ' ' | tr '\n' ' ' |
        grep -Eqx "subject=O=system:nodes,CN=system:node:$(hostname) X509v3SubjectAlternativeName: DNS:$(hostname),IPAddress:$at "
  - {<<: *signed, at: w1}
  - at: m2
    sh: |
      set -eu
      crt=/var/lib/kubelet/pki/kubelet.crt
      openssl x509 -in $crt -noout -checkend 31000000
      shown=$(echo | openssl s_client -connect 127.0.0.1:10250 2>/dev/null | openssl x509)
      [ "$shown" = "$(openssl x509 -in $crt)" ]
      [ "$(ls /var/lib/kuberevive/*/files/var/lib/kubelet/pki | sort | tr '\n' ' ')" = "kubelet.crt kubelet.key " ]
