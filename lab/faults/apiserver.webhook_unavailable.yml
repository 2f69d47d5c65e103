says: |
  A policy engine checks every pod, and none of its own pods came back after an outage: the API server rejects every new pod, also
  those of the policy engine.
nodes: [m1]
steps:
  - sh: |
      kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f - <<EOF
      apiVersion: v1
      kind: Namespace
      metadata: {name: policy}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: engine, namespace: policy}
      spec: {selector: {app: engine}, ports: [{port: 443}]}
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: {name: engine}
      webhooks:
        - name: pods.engine.example.org
          clientConfig: {service: {name: engine, namespace: policy}}
          rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
          failurePolicy: Fail
          sideEffects: None
          admissionReviewVersions: [v1]
      ---
      # Another one that answers, and must stay as it is.
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: {name: living}
      webhooks:
        - name: events.living.example.org
          clientConfig:
            service: {name: kubernetes, namespace: default}
            caBundle: $(sed -n 's/.*certificate-authority-data: //p' /etc/kubernetes/admin.conf)
          rules: [{apiGroups: [example.org], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
          failurePolicy: Fail
          sideEffects: None
          admissionReviewVersions: [v1]
      EOF
  # Each change makes the controllers fail again, and double their wait. So they end up as after an hour of rejections.
  - sh: |
      k='kubectl --kubeconfig /etc/kubernetes/admin.conf -n policy'
      timeout 60 sh -c "until $k run try --image=x --dry-run=server 2>&1 | grep -q 'failed calling webhook'; do sleep 1; done"
      for kind in Deployment DaemonSet StatefulSet; do
        echo "---
      {apiVersion: apps/v1, kind: $kind, metadata: {name: rejected}, spec: {selector: {matchLabels: {of: $kind}}, template: {
        metadata: {labels: {of: $kind}},
        spec: {tolerations: [{operator: Exists}], containers: [{name: web, image: 'registry.k8s.io/kuberevive/web:1'}]}}}}"
      done | $k create --validate=false -f -
      sleep 11
      for n in $(seq 12); do $k annotate replicasets,daemonsets,statefulsets --all --overwrite "failures=$n"; done
