---
says: |
  kube-proxy got a new image, with which it runs on all nodes. Then a preload on one worker gave that name to another image, so the pod
  there cannot start. The UID of the pod on m1 is noted in /root/proxy-uid.
nodes: [m1]
steps:
  - nodes: [m1, w1]
    sh: |
      ctr -n k8s.io images tag "$(ctr -n k8s.io images ls -q | grep '/kube-proxy:' | head -n 1)" registry.k8s.io/kube-proxy:patched
  - sh: |
      api="kubectl --kubeconfig $ADMIN -n kube-system"
      $api set image daemonset/kube-proxy kube-proxy=registry.k8s.io/kube-proxy:patched
      $api rollout status daemonset/kube-proxy --timeout=180s
      $api get pod -l k8s-app=kube-proxy --field-selector spec.nodeName=m1 -o 'jsonpath={..metadata.uid}' >/root/proxy-uid
  - nodes: [w1]
    sh: |
      ctr -n k8s.io images tag --force registry.k8s.io/kuberevive/web:1 registry.k8s.io/kube-proxy:patched
  - sh: |
      kubectl --kubeconfig $ADMIN -n kube-system delete pod -l k8s-app=kube-proxy --field-selector spec.nodeName=w1
