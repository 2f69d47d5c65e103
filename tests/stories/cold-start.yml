---
says: >-
  A healthy cluster has an admission webhook that must admit its own pod. check-reboot says for which reboots that matters, and whether
  etcd keeps its quorum during a planned one.
profile: v1.31
breaks:
  - {fault: apiserver.webhook_admits_itself}
next_boot:
  - finds: [cold.cluster_waits, cold.node_waits]
    rc: 2 # the webhook is newer than the boot
    says:
      - '^m1: would come back$'
      - '^w1: at risk: the admission webhook pods.engine.example.org must admit its own pod'
      - '^cluster: at risk: the admission webhook pods.engine.example.org must admit its own pod'
  - limit: m2
    finds: [cold.cluster_waits]
    says: ['^m2: would come back$', '^etcd quorum: survives: 2 of 3']
  - limit: m2,m3
    finds: [cold.cluster_waits]
    rc: 2
    says: ['^m3: would come back$', '^etcd quorum: would be lost: 1 of 3']
  # Now it must also admit the new address of its own pod, so every reboot of w1 ends in a deadlock.
  - before: |
      kubectl --kubeconfig $ADMIN patch validatingwebhookconfiguration engine --type json -p '[{"op": "add",
        "path": "/webhooks/0/rules/-",
        "value": {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["UPDATE"], "resources": ["*"]}}]'
    limit: w1
    finds: [cold.cluster_waits, cold.node_waits]
    rc: 2
    says: ['^w1: would not come back: .* must admit the new address of its own pod', '^etcd quorum: survives']
  # The change that the report advises.
  - before: |
      kubectl --kubeconfig $ADMIN patch validatingwebhookconfiguration engine --type json -p '[{"op": "add",
        "path": "/webhooks/0/namespaceSelector/matchExpressions/0/values/-", "value": "policy"}]'
    says: ['^w1: would come back$', '^cluster: would come back$']
