---
says: |
  Nothing is wrong with the cluster, but its teams are busy. They have a wrong tag, a crash loop, a probe that never passes, a missing
  ConfigMap, a pod that fits on no node, a rollout that hangs, a Deployment at zero, Jobs, and bare pods that have ended. Needs the layout shop.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n team" image=registry.k8s.io/kuberevive/shop:1
      $api create namespace team
      until $api get serviceaccount default; do sleep 1; done
      # spec SCRIPT [FIELD OF THE CONTAINER [FIELD OF THE POD]]
      spec() {
        printf '{nodeSelector: {kubernetes.io/hostname: w1}, terminationGracePeriodSeconds: 1, %s
          containers: [{name: app, image: "%s", command: [/bin/sh, -c, "%s"], %s}]}' "${3:-}" "$image" "$1" "${2:-}"
      }
      # workload KIND NAME SPEC [FIELD]
      workload() {
        printf -- '---\n{apiVersion: apps/v1, kind: %s, metadata: {name: %s}, spec: {%s selector: {matchLabels: {app: %s}},
          template: {metadata: {labels: {app: %s}}, spec: %s}}}\n' "$1" "$2" "${4:-}" "$2" "$2" "$3"
      }
      pod() { printf -- '---\n{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: %s}\n' "$@"; }
      idle='while :; do sleep 9; done'
      {
        workload Deployment crashes "$(spec 'echo FATAL: unknown setting colour; exit 1')"
        workload StatefulSet queue "$(spec 'sleep 2; echo panic: no leader; exit 2')" 'serviceName: queue,'
        workload DaemonSet unready "$(spec "$idle" 'readinessProbe: {tcpSocket: {port: 81}}')"
        workload Deployment no-map "$(spec "$idle" 'envFrom: [{configMapRef: {name: absent}}]')"
        workload Deployment too-big "$(spec "$idle" 'resources: {requests: {cpu: 900}}')"
        workload Deployment rolling "$(spec "$idle")"
        workload Deployment paused "$(spec "$idle")" 'replicas: 0,'
        pod done "$(spec 'exit 0' '' 'restartPolicy: Never,')"
        pod gave-up "$(spec 'exit 3' '' 'restartPolicy: Never,')"
        printf -- '---\n{apiVersion: batch/v1, kind: Job, metadata: {name: fails}, spec: {backoffLimit: 1, template: {spec: %s}}}\n' \
          "$(spec 'exit 1' '' 'restartPolicy: Never,')"
        image=${image%:1}:typo
        workload Deployment wrong-tag "$(spec "$idle")"
      } | $api apply -f -
      $api rollout status deployment/rolling --timeout=120s
      $api set image deployment/rolling "app=${image%:1}:typo"
      n=0
      until [ "$($api get pod queue-0 -o 'jsonpath={.status.containerStatuses[0].restartCount}')" -ge 3 ]; do
        n=$((n + 1))
        [ "$n" -lt 90 ] || exit 1
        sleep 2
      done
