# An application with a volume of the CSI driver.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ledger, namespace: bank}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: san
  resources: {requests: {storage: 16Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ledger, namespace: bank}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      terminationGracePeriodSeconds: 2
      nodeSelector: {kubernetes.io/hostname: LAST_NODE}
      tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
      containers:
        - name: ledger
          image: registry.k8s.io/kuberevive/web:1
          volumeMounts: [{name: books, mountPath: /books}]
      volumes: [{name: books, persistentVolumeClaim: {claimName: ledger}}]
