---
says: |
  The DaemonSet of kube-proxy has the marks of Flux and of Argo CD, and a new flag that its version does not know. It exits on both nodes.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig $ADMIN -n kube-system"
      $api label daemonset kube-proxy kustomize.toolkit.fluxcd.io/name=addons kustomize.toolkit.fluxcd.io/namespace=flux-system
      $api annotate daemonset kube-proxy argocd.argoproj.io/tracking-id=platform:apps/DaemonSet:kube-system/kube-proxy
      $api patch daemonset kube-proxy --type=json \
          -p '[{"op": "add", "path": "/spec/template/spec/containers/0/command/-", "value": "--resource-container=proxy"}]'
      $api delete pod -l k8s-app=kube-proxy
      timeout 240 sh -c "until [ \$($api get pod -l k8s-app=kube-proxy --no-headers | awk '\$4 > 1' | wc -l) = 2 ]; do sleep 2; done"
