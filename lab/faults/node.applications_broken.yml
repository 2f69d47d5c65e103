says: |
  Nothing is wrong with the cluster: applications on a worker have a wrong image, a wrong command, a ConfigMap or a runtime class that does
  not exist, or crash. Two of each, so that no failure is that of one application alone.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf" web=registry.k8s.io/kuberevive/web:1
      echo '{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: gvisor}, handler: runsc}' | sed '1i---' | $api apply -f -
      # pod NAME CONTAINER [SPEC]
      pod() {
        printf -- '---\n{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {nodeName: w1, containers: [{name: app, %s}], %s}}\n' "$@"
      }
      for team in one two; do
        $api create namespace $team
        until $api -n $team get serviceaccount default; do sleep 1; done
        {
          pod wrong-image "image: 'registry.k8s.io/kuberevive/wbe:1'"
          pod wrong-command "image: '$web', command: [/serve --password=hunter2]"
          pod crashes "image: 'registry.k8s.io/kuberevive/web:1', command: [/usr/bin/false], volumeMounts: [{name: usr, mountPath: /usr}]" \
            "volumes: [{name: usr, hostPath: {path: /usr}}]"
          pod no-config "image: '$web', volumeMounts: [{name: c, mountPath: /c}]" "volumes: [{name: c, configMap: {name: none}}]"
          pod no-secret "image: '$web', envFrom: [{secretRef: {name: none}}]"
          pod no-runtime "image: '$web'" "runtimeClassName: gvisor"
        } | $api -n $team apply -f -
      done
