---
says: >-
  Two webhooks that ignore failures make each write wait for their timeouts, so the controllers lose their leases. A timed dry run names
  both, and their dead endpoint. With consent they are set aside.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: apiserver.webhook_slows_leases}
settle: 30
allow: [apiserver.webhook_ignore]
finds:
  apiserver.admission_blocks: [m1]
follows: ['controllers.*', 'node.*']
evidence:
  apiserver.admission_blocks: of the Service policy/engine fails
steps:
  webhook_ignore: [m1]
also:
  controller_backoff_reset: [m1]
leaves:
  apiserver.webhook_bypassed: [m1]
undo: false # the engine has a new pod by then, whose calls fail at once
prove:
  - at: m1
    sh: |
      k="kubectl --kubeconfig $ADMIN"
      all=mutatingwebhookconfigurations,validatingwebhookconfigurations
      [ "$($k get $all -o 'jsonpath={..objectSelector..key}')" = "kuberevive.io/set-aside kuberevive.io/set-aside" ]
      [ "$($k get $all -o 'jsonpath={..failurePolicy}')" = "Ignore Ignore" ]
      $k -n policy rollout status deployment/engine --timeout=60s
