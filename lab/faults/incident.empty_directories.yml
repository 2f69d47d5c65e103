says: |
  After a long power cut, the certificates of the control plane have expired. The worker is sound. One of its pods has /mnt/inbox on the
  root disk, which is empty between jobs. Another has a local volume, whose path was in the journal that the cut has cost. A USB disk in
  fstab (nofail), which no pod uses, is unplugged.
nodes: [all]
steps:
  - nodes: [w1]
    sh: |
      mkdir -p /srv/orders /mnt/usb
      seq 30 >/srv/orders/orders
  - nodes: [w1]
    at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n store"
      node=$1
      $api create namespace store
      # pod NAME VOLUME
      pod() {
        cat <<EOF
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: $1}
      spec:
        serviceName: $1
        selector: {matchLabels: {app: $1}}
        template:
          metadata: {labels: {app: $1}}
          spec:
            nodeSelector: {kubernetes.io/hostname: $node}
            tolerations: [{operator: Exists, effect: NoExecute}]
            terminationGracePeriodSeconds: 1
            containers: [{name: web, image: "registry.k8s.io/kuberevive/web:1", volumeMounts: [{name: data, mountPath: /data}]}]
            volumes: [{name: data, $2}]
      EOF
      }
      {
        cat <<EOF
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: orders}
      spec:
        capacity: {storage: 1Gi}
        accessModes: [ReadWriteOnce]
        storageClassName: local
        local: {path: /srv/orders}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$node]}]}]}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: orders}
      spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}
      EOF
        pod db 'persistentVolumeClaim: {claimName: orders}'
        pod inbox 'hostPath: {path: /mnt/inbox, type: DirectoryOrCreate}'
      } | $api create -f -
      for name in db inbox; do $api rollout status statefulset/$name --timeout=180s; done
  - nodes: [w1]
    sh: |
      echo 'UUID=0c1e55aa-51a7-4c57-9d55-0b6c5f3e7a12 /mnt/usb ext4 nofail,x-systemd.device-timeout=1s 0 2' >>/etc/fstab
      journalctl -q --rotate
      journalctl -q --vacuum-time=1s --vacuum-size=1
      sync
  - power: cut
  - fault: pki.certs_expired
    nodes: [m1]
  - power: "on"
