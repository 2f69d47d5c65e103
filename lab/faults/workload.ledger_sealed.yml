---
says: |
  A store has a web tier with an init container behind the NodePort 30080, a ledger with a sidecar, a Job that has succeeded and one that
  has failed. Then the ledger loses its key, and crashes from then on. Its sidecar keeps running.
nodes: [w1]
steps:
  - sh: mkdir -p /run/ledger && echo 1 >/run/ledger/key && chmod -R a+rX /run/ledger
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n store" image=registry.k8s.io/kuberevive/web:1 node=$1
      $api create namespace store
      until $api get serviceaccount default; do sleep 1; done
      # script NAME TEXT: a container that borrows the node's programs
      script() {
        printf '{name: %s, image: "%s", command: [/usr/bin/sh, -c, "%s"], volumeMounts: [{name: keys, mountPath: /keys},
          {name: usr, mountPath: /usr}, {name: lib, mountPath: /lib}, {name: lib64, mountPath: /lib64}]}' "$1" "$image" "$2"
      }
      # spec FIELDS
      spec() {
        printf '{nodeSelector: {kubernetes.io/hostname: %s}, terminationGracePeriodSeconds: 1, %s, volumes: [
          {name: keys, hostPath: {path: /run/ledger}}, {name: usr, hostPath: {path: /usr}}, {name: lib, hostPath: {path: /lib}},
          {name: lib64, hostPath: {path: /lib64}}]}' "$node" "$1"
      }
      # deployment NAME FIELDS
      deployment() {
        printf -- '---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s}, spec: {selector: {matchLabels: {app: %s}},
          template: {metadata: {labels: {app: %s}}, spec: %s}}}\n' "$1" "$1" "$1" "$(spec "$2")"
      }
      # job NAME TEXT
      job() {
        printf -- '---\n{apiVersion: batch/v1, kind: Job, metadata: {name: %s}, spec: {backoffLimit: 0, template: {spec: %s}}}\n' \
          "$1" "$(spec "restartPolicy: Never, containers: [$(script job "$2")]")"
      }
      {
        echo '{apiVersion: v1, kind: Service, metadata: {name: front}, spec: {type: NodePort, selector: {app: front},
          ports: [{port: 80, targetPort: 8080, nodePort: 30080}]}}' | sed '1i ---'
        deployment front "initContainers: [$(script prepare 'exit 0')], containers: [{name: web, image: '$image'}]"
        deployment ledger "containers: [$(script ledger 'while [ -s /keys/key ]; do sleep 1; done; echo FATAL: no key; exit 4'),
          $(script sidecar 'exec sleep 1d')]"
        job migrate 'exit 0'
        job import 'exit 3'
      } | $api apply -f -
      $api wait deployment --all --for condition=Available --timeout=120s
      $api wait job/migrate --for condition=Complete --timeout=120s
      $api wait job/import --for condition=Failed --timeout=120s
  - sh: rm /run/ledger/key
  - at: peer
    sh: |
      n=0
      until kubectl --kubeconfig /etc/kubernetes/admin.conf -n store get pods -l app=ledger --no-headers | grep -q CrashLoopBackOff; do
        n=$((n + 1))
        [ "$n" -lt 90 ] || exit 1
        sleep 2
      done
