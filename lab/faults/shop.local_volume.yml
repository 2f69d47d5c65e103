says: |
  No fault yet: the shop gets a queue, whose data is on a local volume of w2.
nodes: [w2]
steps:
  - sh: mkdir -p /srv/queue
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop"
      $api create -f - <<END
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: queue}
      spec:
        accessModes: [ReadWriteOnce]
        capacity: {storage: 1Gi}
        storageClassName: local
        local: {path: /srv/queue}
        claimRef: {namespace: shop, name: data-queue-0}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$1]}]}]}}
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: queue}
      spec:
        serviceName: queue
        selector: {matchLabels: {app: queue}}
        template:
          metadata: {labels: {app: queue}}
          spec:
            containers: [{name: queue, image: "registry.k8s.io/kuberevive/web:1", volumeMounts: [{name: data, mountPath: /data}]}]
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}
      END
      $api rollout status statefulset queue --timeout=120s
