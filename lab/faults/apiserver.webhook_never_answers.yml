---
says: |
  An admission webhook must approve each new pod, also its own, and has lost its pod in an outage. The applications have lost theirs,
  too. Once the webhook has a pod again, that is ready, but nothing listens on its port.
nodes: [m1]
steps:
  - sh: |
      k="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $k create namespace injector
      $k -n injector create deployment injector --image registry.k8s.io/kuberevive/web:1
      $k -n injector expose deployment injector --port 443 --target-port 8443
      $k -n injector rollout status deployment/injector --timeout=120s
      $k create -f - <<EOF
      apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata: {name: injector}
      webhooks:
        - name: pods.injector.example.org
          clientConfig: {service: {name: injector, namespace: injector, path: /pods}}
          rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
          failurePolicy: Fail
          sideEffects: None
          timeoutSeconds: 5
          admissionReviewVersions: [v1]
      EOF
      timeout 60 sh -c "until $k run try --image=x --dry-run=server 2>&1 | grep -q 'failed calling webhook'; do sleep 1; done"
      $k -n injector delete pods --all --force --grace-period=0
      $k -n shop delete pods --all --force --grace-period=0
