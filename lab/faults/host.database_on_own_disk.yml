says: |
  Nothing is broken yet: a database on a worker keeps 30 orders in a local volume, on a disk that somebody has mounted by hand. Like
  PostgreSQL's image, it makes a new database in an empty directory. A second pod has a hostPath on that disk, behind a link.
nodes: [w1]
steps:
  - sh: |
      mkdir -p /srv/disks /mnt/pgdata
      truncate -s 64M /srv/disks/pgdata.img
      mkfs.ext4 -q /srv/disks/pgdata.img
      # A container's /dev has only the loop devices that the machine had when it was switched on.
      for n in $(seq 0 63); do echo "b /dev/loop$n 0660 root disk - 7:$n"; done >/etc/tmpfiles.d/loops.conf
      systemd-tmpfiles --create loops.conf
      mount -o loop /srv/disks/pgdata.img /mnt/pgdata
      mkdir /mnt/pgdata/uploads
      ln -s /mnt/pgdata/uploads /srv/uploads
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n store"
      $api create namespace store
      # database NAME VOLUME: the pod borrows the node's programs.
      database() {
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
            tolerations: [{operator: Exists, effect: NoExecute}, {key: node-role.kubernetes.io/control-plane}]
            terminationGracePeriodSeconds: 1
            containers:
              - name: db
                image: registry.k8s.io/kuberevive/web:1
                securityContext: {runAsUser: 0}
                command: [/bin/sh, -c, "[ -e /data/orders ] || : >/data/orders; exec sleep 86400"]
                volumeMounts:
                  - {name: data, mountPath: /data}
                  - {name: usr, mountPath: /usr, readOnly: true}
                  - {name: bin, mountPath: /bin, readOnly: true}
                  - {name: lib, mountPath: /lib, readOnly: true}
                  - {name: lib64, mountPath: /lib64, readOnly: true}
            volumes:
              - {name: data, $2}
              - {name: usr, hostPath: {path: /usr}}
              - {name: bin, hostPath: {path: /bin}}
              - {name: lib, hostPath: {path: /lib}}
              - {name: lib64, hostPath: {path: /lib64}}
      EOF
      }
      node=$1
      {
        cat <<EOF
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: pgdata}
      spec:
        capacity: {storage: 1Gi}
        accessModes: [ReadWriteOnce]
        storageClassName: local
        local: {path: /mnt/pgdata}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$node]}]}]}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}
      EOF
        database db 'persistentVolumeClaim: {claimName: data}'
        database files 'hostPath: {path: /srv/uploads}'
      } | $api create -f -
      for name in db files; do
        $api rollout status statefulset/$name --timeout=180s
        $api exec $name-0 -- /bin/sh -c 'seq 30 >/data/orders; sync'
      done
