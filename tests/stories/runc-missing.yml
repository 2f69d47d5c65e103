says: A worker without runc is Ready and starts no pod. That is critical, with the reason, and nothing is changed.
profile: v1.34
topology: 1+1
breaks:
  - {fault: runtime.runc_missing}
settle: 40 # the kubelet must have tried twice
finds:
  kubelet.pods_stuck: [w1]
evidence:
  kubelet.pods_stuck: install that program on this node
follows: ["addon.*"]
ends: refused
