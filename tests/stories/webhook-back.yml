---
says: >-
  The server of three ignored webhooks is back. The two that answer a call get the policy Fail again. The one whose certificate the API
  server does not accept stays ignored.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: apiserver.webhook_ignored}
finds:
  apiserver.webhook_ignored: [m1]
steps:
  webhook_restore: [m1]
leaves:
  apiserver.webhook_bypassed: [m1]
shows: ['other.engine.example.org stays ignored: a call of the API server of m1 failed: .{0,60}(x509|certificate)']
prove:
  - at: m1
    sh: |
      k="kubectl --kubeconfig $ADMIN"
      [ "$($k get validatingwebhookconfiguration engine -o jsonpath={..failurePolicy})" = "Fail Fail Ignore" ]
      [ "$($k get validatingwebhookconfiguration engine -o 'jsonpath={.metadata.annotations.*}')" = other.engine.example.org ]
      [ -z "$($k get mutatingwebhookconfigurations -o name)" ]
      $k run try --image=x --dry-run=server
