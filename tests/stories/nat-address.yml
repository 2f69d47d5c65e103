---
says: >-
  The kubelet of the worker reports the address of a NAT interface that all machines have, so its logs cannot be read. With
  consent, it gets --node-ip with the address from which it reaches the API server.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: host.nat_address}
allow: [config.correct]
finds:
  host.setting_wrong: [w1]
evidence:
  host.setting_wrong: "set --node-ip to "
steps:
  config_correct: [w1]
shows: ['10\.0\.2\.15\s+of\s+enp0s3']
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN get --raw /api/v1/nodes/w1/proxy/pods | grep -q '\"nodeName\":\"w1\"'"}
  - {at: m1, sh: "! kubectl --kubeconfig $ADMIN get nodes -o wide | grep -F 10.0.2.15"}
