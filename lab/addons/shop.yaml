# The shop, whose programs are in recipes/shop-1. Its stateless tier is the Deployment web of workload.yaml.
# Tolerations of ten seconds stand for the usual five minutes.
apiVersion: v1
kind: Service
metadata: {name: db, namespace: shop}
spec: {selector: {app: db}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [LAST_NODE]}]}
      tolerations:
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      containers:
        - name: db
          image: registry.k8s.io/kuberevive/shop:1
          args: [database]
          env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
          readinessProbe: {httpGet: {port: 8080}, periodSeconds: 3, timeoutSeconds: 3}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: san, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: agent, namespace: shop}
---
apiVersion: v1
kind: Secret
metadata: {name: agent-token, namespace: shop, annotations: {kubernetes.io/service-account.name: agent}}
type: kubernetes.io/service-account-token
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: shop}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      containers:
        - name: agent
          image: registry.k8s.io/kuberevive/shop:1
          args: [agent]
          env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: agent-token, key: token}}}]
          readinessProbe: {httpGet: {port: 8080}, periodSeconds: 3, timeoutSeconds: 3}
---
apiVersion: v1
kind: Service
metadata: {name: mailer, namespace: shop}
spec: {selector: {app: mailer}, ports: [{port: 80, targetPort: 8080}]}
---
# Nobody would create an evicted bare pod again, so this one keeps the five minutes.
apiVersion: v1
kind: Pod
metadata: {name: mailer, namespace: shop, labels: {app: mailer}}
spec:
  nodeSelector: {rack: one}
  containers: [{name: mailer, image: "registry.k8s.io/kuberevive/shop:1", args: [mailer]}]
