says: |
  A power cut has emptied the kubelet's record of a volume's device, which it writes without fsync, and the pod was moved while the node was
  off. The kubelet cannot release the volume, so it stays attached, and the new pod waits for ever. Needs the layout shop.
nodes: [w1]
steps:
  - at: peer
    sh: |
      export KUBECONFIG=$ADMIN
      kubectl -n shop apply -f - <<END
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: queue}
      spec:
        serviceName: queue
        selector: {matchLabels: {app: queue}}
        template:
          metadata: {labels: {app: queue}}
          spec:
            nodeSelector: {kubernetes.io/hostname: $1}
            tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
            containers: [{name: queue, image: "registry.k8s.io/kuberevive/shop:1", args: [mailer], volumeMounts: [{name: data, mountPath: /data}]}]
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], storageClassName: san, resources: {requests: {storage: 1Gi}}}
      END
      kubectl -n shop rollout status statefulset queue --timeout 180s
  - sh: |
      uid=$(ls -dt /var/log/pods/shop_queue-0_* | head -n 1 | cut -d_ -f3)
      volume=$(ls "/var/lib/kubelet/pods/$uid/volumes/kubernetes.io~csi")
      grep -l "$volume" /var/lib/kubelet/plugins/kubernetes.io/csi/*/*/vol_data.json | xargs truncate -s 0
      sync -f /
  - power: "off"
  - at: peer
    sh: |
      export KUBECONFIG=$ADMIN
      kubectl -n shop patch statefulset queue -p "spec: {template: {spec: {nodeSelector: {kubernetes.io/hostname: $(hostname)}}}}"
      kubectl -n shop delete pod queue-0 --wait=false
  - power: "on"
