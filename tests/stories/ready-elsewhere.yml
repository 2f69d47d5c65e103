---
says: >-
  After a new image, kube-proxy is ready on one node and cannot start on the other. That node's error is named. The DaemonSet is not
  rolled back, although a consent for it was given in advance.
profile: v1.31
topology: 1+1
breaks:
  - {fault: addon.image_wrong_on_one}
settle: 75 # a pod that does not start is a finding after a minute
allow: [object.change=daemonset/kube-system/kube-proxy]
settings: {kuberevive_settle_seconds: 10}
finds:
  node.essential_pod_down: [w1]
evidence:
  node.essential_pod_down: /usr/local/bin/kube-proxy
follows: [addon.not_ready]
ends: refused
leaves:
  node.essential_pod_down: [w1]
prove:
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n kube-system get daemonset kube-proxy -o 'jsonpath={..image}' | grep -q :patched"}
  - {at: m1, sh: "kubectl --kubeconfig $ADMIN -n kube-system get pods -o 'jsonpath={..metadata.uid}' | grep -qf /root/proxy-uid"}
