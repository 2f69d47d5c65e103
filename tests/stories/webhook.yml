says: >-
  A policy engine did not come back after an outage, and its webhook rejects every new pod, also its own. With consent, it is ignored
  until it answers again. The run is undone, and made again.
profile: current
topology: 1+0
breaks:
  - {fault: apiserver.webhook_unavailable}
playbook: recreate-rbac
allow: [apiserver.webhook_ignore]
finds:
  apiserver.webhook_unavailable: [m1]
evidence:
  apiserver.webhook_unavailable: no pod of policy/engine is ready
settings: {kuberevive_undo: [webhook_ignore]}
steps:
  webhook_ignore: [m1]
leaves:
  apiserver.webhook_bypassed: [m1]
prove:
  - at: m1
    sh: |
      policy="kubectl --kubeconfig /etc/kubernetes/admin.conf get validatingwebhookconfiguration -o jsonpath={.webhooks[0].failurePolicy}"
      [ "$($policy engine)" = Ignore ] && [ "$($policy living)" = Fail ]
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf run try --image=x --dry-run=server"}
  - at: m1 # the controllers have not waited for the end of their back-off
    sh: |
      k="kubectl --kubeconfig /etc/kubernetes/admin.conf -n policy"
      [ "$($k get pods -o name | wc -l)" = 3 ]
      [ "$($k get replicasets,daemonsets,statefulsets -o jsonpath={..metadata.generation})" = "1 1 1" ]
      [ "$($k get replicasets,daemonsets,statefulsets -o json | grep -c kuberevive.io/retry)" = 0 ]
