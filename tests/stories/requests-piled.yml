says: >-
  Requests for serving certificates have piled up to 32 MB, as those of 200 nodes do in a day. Leases and nodes are still read, and the
  newest request of the worker is approved, and no other.
profile: current
topology: 1+1
breaks:
  - {fault: kubelet.serving_requests_piled, at: [w1]}
playbook: renew-certificates
finds:
  kubelet.serving_csr_pending: [w1]
steps:
  kubelet_serving_approve: [w1]
prove:
  - at: m1
    sh: |
      set -eu
      export KUBECONFIG=/etc/kubernetes/admin.conf
      [ "$(kubectl get csr --no-headers | grep -c 'kubelet-serving.*Approved')" = 1 ]
      kubectl get --raw /api/v1/nodes/w1/proxy/healthz | grep -qx ok
