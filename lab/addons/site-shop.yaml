# The clients of the database of the layout "site". CloudNativePG makes the Service db-rw and the Secrets.
apiVersion: v1
kind: ConfigMap
metadata: {name: database, namespace: orders}
data: {PGHOST: db-rw, PGDATABASE: app, PGUSER: app, PGSSLMODE: verify-full, PGSSLROOTCERT: /ca/ca.crt}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, namespace: orders}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: migrate
          image: REGISTRY/lab/postgresql:15
          command: [psql, -c, "CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY, placed timestamptz DEFAULT now())"]
          envFrom: [{configMapRef: {name: database}}]
          env: [{name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db-app, key: password}}}]
          volumeMounts: [{name: ca, mountPath: /ca}]
      volumes:
        - {name: ca, secret: {secretName: db-ca, items: [{key: ca.crt, path: ca.crt}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: orders}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: web}}
      containers:
        - name: web
          image: REGISTRY/lab/orders:1
          envFrom: [{configMapRef: {name: database}}]
          env: [{name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db-app, key: password}}}]
          readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 5, timeoutSeconds: 6}
          volumeMounts: [{name: ca, mountPath: /ca}]
      volumes:
        - {name: ca, secret: {secretName: db-ca, items: [{key: ca.crt, path: ca.crt}]}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: orders}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: dumps, namespace: orders}
spec: {accessModes: [ReadWriteOnce], storageClassName: local-path, resources: {requests: {storage: 1Gi}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: dump, namespace: orders}
spec:
  schedule: "* * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: dump
              image: REGISTRY/lab/postgresql:15
              command: [sh, -ec, "pg_dump -Fc -f /dumps/app.new; mv /dumps/app.new /dumps/app.dump"]
              envFrom: [{configMapRef: {name: database}}]
              env: [{name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db-app, key: password}}}]
              volumeMounts: [{name: ca, mountPath: /ca}, {name: dumps, mountPath: /dumps}]
          volumes:
            - {name: ca, secret: {secretName: db-ca, items: [{key: ca.crt, path: ca.crt}]}}
            - {name: dumps, persistentVolumeClaim: {claimName: dumps}}
