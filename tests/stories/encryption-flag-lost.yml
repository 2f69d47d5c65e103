---
says: >-
  An upgrade has dropped the flag for encryption at rest, so the API server reads no Secret and is never ready. Its error leads to the
  file with the keys. With consent, the flag is back, also in kubeadm-config.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: apiserver.encryption_flag_lost}
settle: 30
allow: [apiserver.encryption_flag]
finds:
  apiserver.encryption_key_differs: [m1]
evidence:
  apiserver.encryption_key_differs: "found in m1:/etc/kubernetes/pki/secrets.conf"
follows: ["apiserver.not_ready", "controllers.*", "node.*", "addon.*"]
steps:
  encryption_flag: [m1]
also:
  controller_backoff_reset: [m1]
prove:
  - at: m1
    sh: |
      kubectl get secrets -A -o name
      kubectl -n kube-system get configmap kubeadm-config -o yaml | grep -A1 encryption-provider-config | grep pki/secrets.conf
