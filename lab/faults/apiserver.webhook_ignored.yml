---
says: |
  An earlier run has set three admission webhooks to Ignore, and their server is back. It allows pods and denies ConfigMaps. The third
  webhook has a caBundle that has not signed the server's certificate.
nodes: [m1]
steps:
  - install: /usr/sbin/haproxy
  - sh: |
      k="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      mkdir -p /opt/engine && cd /opt/engine
      openssl req -x509 -newkey rsa:2048 -nodes -days 400 -subj /CN=engine -addext subjectAltName=DNS:engine.policy.svc \
        -keyout server.crt.key -out server.crt 2>/dev/null
      for verdict in true false; do
        echo '{"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
          "response": {"uid": "%[req.body,json_query($.request.uid)]", "allowed": '$verdict'}}' >$verdict.json
      done
      cat >engine.cfg <<EOF
      frontend engine
        mode http
        bind $2:9443 ssl crt /opt/engine/server.crt
        timeout client 30s
        option http-buffer-request
        http-request return content-type application/json lf-file /opt/engine/false.json if { path /deny }
        http-request return content-type application/json lf-file /opt/engine/true.json
      EOF
      systemd-run --unit engine /usr/sbin/haproxy -db -f /opt/engine/engine.cfg
      hook() { # NAME CA PATH RESOURCE NAMESPACE
        echo "{name: $1.engine.example.org, failurePolicy: Ignore, sideEffects: None, admissionReviewVersions: [v1],
          clientConfig: {caBundle: $(base64 -w0 "$2"), service: {name: engine, namespace: policy, path: $3}},
          namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $5}},
          rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [$4]}]}"
      }
      $k create namespace policy
      $k create -f - <<EOF
      apiVersion: v1
      kind: Service
      metadata: {name: engine, namespace: policy}
      spec: {ports: [{port: 443, targetPort: 9443}]}
      ---
      apiVersion: v1
      kind: Endpoints
      metadata: {name: engine, namespace: policy}
      subsets: [{addresses: [{ip: $2}], ports: [{port: 9443}]}]
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata:
        name: engine
        annotations: {kuberevive.io/failure-policy-was-fail: "pods.engine.example.org,maps.engine.example.org,other.engine.example.org"}
      webhooks: [$(hook pods server.crt /allow pods default), $(hook maps server.crt /deny configmaps policy),
        $(hook other /etc/kubernetes/pki/ca.crt /allow pods default)]
      EOF
      timeout 60 sh -c "until $k -n policy create configmap try --dry-run=server 2>&1 | grep -q 'denied the request'; do sleep 1; done"
