---
says: |
  A policy engine has lost its pod. Its two webhooks ignore failures, but only after their timeouts, and they see leases, too. So
  the controller manager and the scheduler never get theirs in time, and nobody corrects the endpoint of the engine.
nodes: [m1]
steps:
  - sh: |
      k="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $k create namespace policy
      $k label namespace policy admission.example.org/ignore=yes
      $k -n policy create deployment engine --image registry.k8s.io/kuberevive/web:1
      $k -n policy expose deployment engine --port 443 --target-port 8080
      $k -n policy rollout status deployment/engine --timeout=120s
      address=$($k -n policy get pods -o 'jsonpath={.items[0].status.podIP}')
      # The address stays silent, as in an overlay network; the lab's bridge would answer "no route".
      device=$(ip -o route get "$address" | sed 's/.* dev \([^ ]*\).*/\1/')
      ip neigh replace "$address" lladdr 02:00:00:00:00:99 dev "$device" nud permanent
      ip route add "$address/32" dev "$device"
      for kind in Mutating Validating; do $k create -f - <<EOF
      apiVersion: admissionregistration.k8s.io/v1
      kind: ${kind}WebhookConfiguration
      metadata: {name: engine}
      webhooks:
        - name: $(echo $kind | tr MV mv).engine.example.org
          clientConfig: {service: {name: engine, namespace: policy}}
          rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"]}]
          namespaceSelector: {matchExpressions: [{key: admission.example.org/ignore, operator: DoesNotExist}]}
          failurePolicy: Ignore
          sideEffects: None
          timeoutSeconds: 3
          admissionReviewVersions: [v1]
      EOF
      done
      sleep 25 # until the leaders have given up
      $k -n policy delete pods --all --force --grace-period=0
