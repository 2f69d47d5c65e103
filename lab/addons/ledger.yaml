# An application with a volume of the CSI driver. kr_lab/layouts/addons.py fills in the name of the node.
apiVersion: v1
kind: PersistentVolume
metadata: {name: ledger}
spec:
  capacity: {storage: 16Mi}
  accessModes: [ReadWriteOnce]
  claimRef: {name: ledger, namespace: bank}
  csi: {driver: lab.csi.kuberevive.invalid, volumeHandle: ledger}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [LAST_NODE]}]}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ledger, namespace: bank}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: ""
  volumeName: ledger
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
      tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
      containers:
        - name: ledger
          image: registry.k8s.io/kuberevive/web:1
          volumeMounts: [{name: books, mountPath: /books}]
      volumes: [{name: books, persistentVolumeClaim: {claimName: ledger}}]
