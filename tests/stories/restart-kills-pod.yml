says: >-
  Certificates of both kubelets expire in twenty days. The worker has lost a label that a running pod selects, so a restart of its kubelet
  would kill that pod. The renewal asks for the worker, and renews the master's certificate unasked.
profile: v1.31
topology: 1+1
breaks:
  - {fault: kubelet.client_cert_near_expiry, at: [m1]}
  - {fault: kubelet.serving_near_expiry, at: [w1]}
  - {fault: workload.bystanders}
  - {fault: node.label_changed}
playbook: renew-certificates
finds:
  kubelet.client_cert_near_expiry: [m1]
  kubelet.serving_cert_near_expiry: [w1]
steps:
  kubelet_credential: [m1]
  kubelet_start: [m1]
ends: refused
leaves:
  kubelet.serving_cert_near_expiry: [w1]
refuses:
  kubelet.serving_cert_near_expiry: would end office/notebook
shows: ['office/notebook on w1 ends', 'node\.restart_kubelet']
prove:
  - {at: m1, sh: "[ $(kubectl -n office get pod notebook -o 'jsonpath={.status.phase}') = Running ]"}
  - {at: w1, sh: "grep -q results /var/lib/kubelet/pods/*/volumes/kubernetes.io~empty-dir/work/results"}
