---
says: >-
  New pods of a worker resolve no names, and no running pod can show it. A recovery plans nothing. Its canary reveals
  the failure, and the same run finds the setting and repairs it.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: kubelet.cluster_dns_unseen}
settle: 40
canary: diagnosis
allow: [config.connection]
finds:
  kubelet.cluster_dns_wrong: [w1]
also: # a preview starts no canary
  connection_setting: [w1]
shows: ['no repair is planned.*Repairs in this run']
prove:
  - {at: w1, sh: "grep -qF 10.96.0.10 /var/lib/kubelet/config.yaml"}
