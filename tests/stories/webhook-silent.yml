---
says: >-
  A webhook rejects every pod, also its own. That is the only root cause, whatever the controller manager logs. With consent it is
  ignored. Its pod is ready then, but answers no call, so the next run leaves it ignored.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: apiserver.webhook_never_answers}
settle: 30
allow: [apiserver.webhook_ignore]
finds:
  apiserver.webhook_unavailable: [m1]
steps:
  webhook_ignore: [m1]
leaves:
  apiserver.webhook_bypassed: [m1]
undo: false # with a ready pod, Fail is another fault than the first; the scenario webhook undoes this repair
prove:
  - at: m1
    sh: |
      k="kubectl --kubeconfig $ADMIN"
      [ "$($k get mutatingwebhookconfigurations -o jsonpath={..failurePolicy})" = Ignore ]
      $k -n injector rollout status deployment/injector --timeout=10s
      $k run try --image=x --dry-run=server
