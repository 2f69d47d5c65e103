---
says: |
  A worker's power cut leaves an empty pid file in the volume of an operator's database, and a torn log in that of a cache. The database
  logs JSON, and its Service selects a role that no pod has any more. The web tier logs that Service's address. The worker logs nothing,
  and has the Service's name from a Secret. A mail relay has never worked, and a mailer waits for it. Scripts stand for all programs.
nodes: [w1]
steps:
  - sh: mkdir -p /srv/volumes/pg /srv/volumes/cache
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n erp" node=$1
      $api create namespace erp
      until $api get serviceaccount default; do sleep 1; done
      $api create secret generic pg-app --from-literal=uri=postgresql://app:marzipan@pg-rw.erp:5432/app
      $api create -f - <<'END'
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: programs}
      data:
        pg: |
          import json, os, socket, sys
          def log(level, **fields):
              print(json.dumps({"level": level, **fields, "logging_pod": "pg-1"}, separators=(",", ":")))
          log("info", msg="Starting the instance manager")
          if os.path.exists("/data/postmaster.pid") and not os.path.getsize("/data/postmaster.pid"):
              log("info", logger="postgres", msg='2027-01-01 00:00:00.000 UTC [21] FATAL:  lock file "postmaster.pid" is empty', pipe="stderr")
              log("error", msg="PostgreSQL process exited with errors", error="exit status 1")
              log("info", msg="Stopping the instance manager")
              sys.exit(1)
          port = socket.create_server(("", 5432))
          while True:
              port.accept()[0].close()
        cache: |
          import os, sys, time
          if os.path.exists("/data/log"):
              sys.exit("1:M 01 Jan 2027 00:00:00.000 # Bad file format reading the append only file appendonly.aof.1.incr.aof")
          time.sleep(86400)
        client: |
          import os, socket, sys, time, urllib.parse
          url = urllib.parse.urlsplit(os.environ["URL"])
          while True:
              try:
                  address = socket.gethostbyname(url.hostname)
                  break
              except OSError:
                  time.sleep(1)
          try:
              socket.create_connection((address, url.port), 3).close()
          except OSError as error:
              sys.exit(1 if "QUIET" in os.environ else f"could not connect to {address}:{url.port}: {error}")
          time.sleep(86400)
        relay: |
          raise SystemExit("error: the relay has no licence")
      END
      # pod PROGRAM VOLUME [VARIABLES]: the specification of a pod, which borrows the node's programs.
      pod() {
        cat <<END
      {nodeSelector: {kubernetes.io/hostname: $node}, terminationGracePeriodSeconds: 1,
          containers: [{name: app, image: "registry.k8s.io/kuberevive/web:1", command: [/usr/bin/python3, -u, /programs/$1],
            securityContext: {runAsUser: 0}, env: [${3:-}],
            volumeMounts: [{name: data, mountPath: /data}, {name: programs, mountPath: /programs}, {name: usr, mountPath: /usr, readOnly: true},
              {name: lib, mountPath: /lib, readOnly: true}, {name: lib64, mountPath: /lib64, readOnly: true}]}],
          volumes: [{name: data, $2}, {name: programs, configMap: {name: programs}}, {name: usr, hostPath: {path: /usr}},
            {name: lib, hostPath: {path: /lib}}, {name: lib64, hostPath: {path: /lib64}}]}
      END
      }
      deployment() {
        name=$1
        shift
        $api create -f - <<END
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: $name}
      spec: {selector: {matchLabels: {app: $name}}, template: {metadata: {labels: {app: $name}}, spec: $(pod "$@")}}
      END
      }
      # A ConfigMap stands for the operator's object.
      uid=$($api create configmap pg -o 'jsonpath={.metadata.uid}')
      $api create -f - <<END
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: pg}
      spec:
        capacity: {storage: 1Gi}
        accessModes: [ReadWriteOnce]
        storageClassName: local
        local: {path: /srv/volumes/pg}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$node]}]}]}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: pg-1}
      spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: pg-rw}
      spec: {selector: {cluster: pg, role: primary}, ports: [{port: 5432}]}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: smtp}
      spec: {selector: {app: relay}, ports: [{port: 25}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: pg-1
        labels: {cluster: pg, role: primary}
        ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: pg, controller: true, uid: $uid}]
      spec: $(pod pg 'persistentVolumeClaim: {claimName: pg-1}')
      END
      deployment relay relay 'emptyDir: {}'
      deployment mailer client 'emptyDir: {}' '{name: URL, value: "smtp://smtp:25"}'
      deployment cache cache 'hostPath: {path: /srv/volumes/cache}'
      $api wait pod/pg-1 --for condition=Ready --timeout=180s
      sleep 5
      login='{name: URL, valueFrom: {secretKeyRef: {name: pg-app, key: uri}}}'
      deployment front client 'emptyDir: {}' "$login"
      deployment worker client 'emptyDir: {}' "$login, {name: QUIET, value: q}"
      for name in cache front worker; do $api rollout status deployment/$name --timeout=120s; done
      # The relay has to crash for long enough to show that it did so before the cut.
      n=0
      until [ "$($api get pod -l app=relay -o 'jsonpath={..restartCount}')" -ge 4 ]; do
        n=$((n + 1))
        [ "$n" -lt 120 ] || exit 1
        sleep 2
      done
      $api label pod pg-1 role-
  - sh: | # what the cut leaves
      : >/srv/volumes/pg/postmaster.pid
      echo torn >/srv/volumes/cache/log
      sync
  - power: cut
  - power: "on"
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n erp"
      for name in pg cache front worker relay mailer; do
        n=0
        until $api get pods --no-headers | grep "^$name-" | grep -q CrashLoopBackOff && [ "$($api get nodes "$1" --no-headers | grep -c ' Ready')" = 1 ]; do
          n=$((n + 1))
          [ "$n" -lt 120 ] || exit 1
          sleep 2
        done
      done
      sleep 45
