says: |
  No fault yet: after the nightly snapshot of etcd, the shop's database has moved from w1 to the control plane node, and an archive has got
  its first pod and volume.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop"
      $api taint node "$1" node-role.kubernetes.io/control-plane- || :
      $api create -f - <<END
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: archive}
      spec:
        replicas: 0
        serviceName: archive
        selector: {matchLabels: {app: archive}}
        template:
          metadata: {labels: {app: archive}}
          spec:
            containers: [{name: archive, image: "registry.k8s.io/kuberevive/web:1", volumeMounts: [{name: data, mountPath: /data}]}]
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], storageClassName: san, resources: {requests: {storage: 1Gi}}}
      END
  - fault: etcd.snapshot_saved
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop"
      $api cordon w1
      $api delete pod db-0 --timeout=60s
      $api scale statefulset archive --replicas=1
      $api rollout status statefulset archive --timeout=180s
      $api rollout status statefulset db --timeout=180s
      $api uncordon w1
