---
says: |
  Somebody once put the key of the application ledger into /run of its node, by hand. The node loses its power, and the application has
  crashed ever since, with a message that no rule knows. Needs the layout shop.
nodes: [w1]
steps:
  - sh: mkdir -p /run/ledger && echo 1 >/run/ledger/key
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n bank"
      $api apply -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ledger}
      spec:
        selector: {matchLabels: {app: ledger}}
        template:
          metadata: {labels: {app: ledger}}
          spec:
            nodeSelector: {kubernetes.io/hostname: $1}
            terminationGracePeriodSeconds: 1
            containers:
              - name: ledger
                image: registry.k8s.io/kuberevive/shop:1
                command: [/bin/sh, -c, 'echo starting; [ -s /keys/key ] || { echo "the ledger is sealed"; exit 4; }; while :; do sleep 9; done']
                volumeMounts: [{name: keys, mountPath: /keys}]
            volumes: [{name: keys, hostPath: {path: /run/ledger, type: DirectoryOrCreate}}]
      END
      $api rollout status deployment/ledger --timeout=120s
  - sh: sync
  - power: cut
  - power: "on"
