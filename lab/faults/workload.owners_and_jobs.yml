---
says: |
  A worker's power cut kills a migration Job. Since then, two CronJobs and the pod of a bare ReplicaSet fail, and an operator's database has
  no pod. Beside them are a database that is back, a hibernated one, a finished Job and a suspended CronJob. No operator runs.
nodes: [w1]
steps:
  - sh: mkdir -p /run/db && echo 1 >/run/db/wal && chmod -R a+rX /run/db # stands for what the cut destroys
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n erp" image=registry.k8s.io/kuberevive/web:1 node=$1
      $api create namespace erp
      until $api get serviceaccount default; do sleep 1; done
      $api create -f - <<END
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: clusters.db.example.org}
      spec:
        group: db.example.org
        scope: Namespaced
        names: {kind: Cluster, plural: clusters}
        versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
      END
      until $api get clusters.db.example.org; do sleep 1; done
      # pod POLICY SCRIPT: the specification of a pod whose script borrows the node's programs.
      pod() {
        echo "{restartPolicy: $1, nodeSelector: {kubernetes.io/hostname: $node}, terminationGracePeriodSeconds: 1," \
          "containers: [{name: app, image: '$image', command: [/usr/bin/sh, -c, '$2'], volumeMounts: [{name: data, mountPath: /data}," \
          "{name: usr, mountPath: /usr, readOnly: true}, {name: lib, mountPath: /lib, readOnly: true}," \
          "{name: lib64, mountPath: /lib64, readOnly: true}]}], volumes: [{name: data, hostPath: {path: /run/db, type: DirectoryOrCreate}}," \
          "{name: usr, hostPath: {path: /usr}}, {name: lib, hostPath: {path: /lib}}, {name: lib64, hostPath: {path: /lib64}}]}"
      }
      # create VERSION KIND METADATA REST
      create() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n' "$@" | $api create -f - -o 'jsonpath={.metadata.uid}'; }
      # database NAME CONDITION: a custom resource and its claim. Sets owned.
      database() {
        uid=$(create db.example.org/v1 Cluster "name: $1" "spec: {instances: 1}, status: {conditions: [{type: $2, status: 'True'}]}")
        owned="name: $1-1, ownerReferences: [{apiVersion: db.example.org/v1, kind: Cluster, name: $1, controller: true, uid: $uid}]"
        create v1 PersistentVolumeClaim "$owned" "spec: {storageClassName: '', accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
      }
      database archive example.org/hibernation
      for name in orders ledger; do
        database $name Ready
        create v1 Pod "$owned" "spec: $(pod Always 'exec sleep 1d')"
      done
      needs='test -s /data/wal || { echo "ERROR: no such file or directory"; exit 1; }'
      create apps/v1 ReplicaSet "name: cache" "spec: {selector: {matchLabels: {app: cache}},
        template: {metadata: {labels: {app: cache}}, spec: $(pod Always "$needs; exec sleep 1d")}}"
      create batch/v1 Job "name: setup" "spec: {template: {spec: $(pod Never 'exit 0')}}"
      create batch/v1 Job "name: migrate" "spec: {backoffLimit: 0, template: {spec: $(pod Never 'exec sleep 1d')}}"
      for name in dump report paused; do
        create batch/v1 CronJob "name: $name" "spec: {schedule: '* * * * *', suspend: $([ $name = paused ] && echo true || echo false),
          jobTemplate: {spec: {backoffLimit: 0, template: {spec: $(pod Never "$needs")}}}}"
      done
      $api wait pod/orders-1 pod/ledger-1 --for condition=Ready --timeout=120s
      for selector in app=cache job-name=migrate; do $api wait pod -l $selector --for condition=Ready --timeout=120s; done
      $api wait job/setup --for condition=Complete --timeout=120s
      $api wait cronjob/dump cronjob/report --for 'jsonpath={.status.lastSuccessfulTime}' --timeout=150s
      sleep 15
  - sh: sync
  - power: cut
  - power: "on"
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n erp"
      $api delete pod ledger-1 --timeout=120s
      $api wait job/migrate --for condition=Failed --timeout=120s
      # Each CronJob fails once, and then pauses for most of an hour, so that no pod comes or goes while the cluster is compared.
      for name in dump report; do
        n=0
        until $api get jobs --no-headers | grep -q "^$name-[0-9]* *Failed"; do
          n=$((n + 1))
          [ "$n" -lt 60 ] || exit 1
          sleep 2
        done
        $api patch cronjob $name -p "{\"spec\": {\"schedule\": \"$(date -u -d '+50 min' +%-M) * * * *\"}}"
      done
