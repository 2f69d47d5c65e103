---
says: The only master was rebooted without runc. That is the first finding in the first minute, and nothing is changed.
profile: v1.31
topology: 1+0
breaks:
  - {fault: runtime.runc_missing, at: [m1]}
settle: 40
finds:
  kubelet.pods_stuck: [m1]
evidence:
  kubelet.pods_stuck: from the package runc or containerd.io
follows: [etcd.member_unreachable, "apiserver.*", "controllers.*"]
ends: refused
