---
says: |
  Both pods of a message broker were stopped at once, as by a drain. The first one waits for its peer, and the StatefulSet (OrderedReady)
  only creates that peer when the first is ready. The broker stays down, although both volumes are whole.
nodes: [w1]
steps:
  - sh: mkdir -p /srv/volumes/mq-0 /srv/volumes/mq-1
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n queue"
      $api create namespace queue
      until $api get serviceaccount default; do sleep 1; done
      for n in 0 1; do
        $api create -f - <<END
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: mq-$n}
      spec:
        capacity: {storage: 1Gi}
        accessModes: [ReadWriteOnce]
        storageClassName: local
        claimRef: {namespace: queue, name: data-mq-$n}
        local: {path: /srv/volumes/mq-$n}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$1]}]}]}}
      END
      done
      # A script stands for the broker, and borrows the node's programs. With data, it only starts if its peer answers.
      $api create -f - <<'END'
      apiVersion: v1
      kind: Service
      metadata: {name: mq}
      spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: mq}, ports: [{port: 4369}]}
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: mq}
      spec:
        serviceName: mq
        replicas: 2
        selector: {matchLabels: {app: mq}}
        template:
          metadata: {labels: {app: mq}}
          spec:
            terminationGracePeriodSeconds: 1
            containers:
              - name: broker
                image: registry.k8s.io/kuberevive/web:1
                securityContext: {runAsUser: 0}
                command:
                  - /usr/bin/python3
                  - -uc
                  - |
                    import os, socket, time
                    port = socket.create_server(("", 4369), backlog=1000)
                    peer = "mq-%d.mq.queue.svc.cluster.local" % (1 - int(socket.gethostname()[-1]))
                    while os.path.exists("/data/messages"):
                        try:
                            socket.create_connection((peer, 4369), 3).close()
                            break
                        except OSError as error:
                            print("waiting for the tables of", peer, error)
                            time.sleep(5)
                    else:
                        with open("/data/messages", "w") as file:
                            file.write("message\n" * 30)
                    open("/dev/shm/ready", "w").close()
                    while True:
                        port.accept()[0].close()
                readinessProbe: {exec: {command: [/usr/bin/test, -e, /dev/shm/ready]}, periodSeconds: 3, timeoutSeconds: 5}
                volumeMounts:
                  - {name: data, mountPath: /data}
                  - {name: usr, mountPath: /usr, readOnly: true}
                  - {name: lib, mountPath: /lib, readOnly: true}
                  - {name: lib64, mountPath: /lib64, readOnly: true}
            volumes:
              - {name: usr, hostPath: {path: /usr}}
              - {name: lib, hostPath: {path: /lib}}
              - {name: lib64, hostPath: {path: /lib64}}
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], storageClassName: local, resources: {requests: {storage: 1Gi}}}
      END
      $api rollout status statefulset/mq --timeout=180s
      $api cordon "$1"
      $api delete pods --all --timeout=60s
      $api uncordon "$1"
      n=0
      until $api logs mq-0 | grep -q 'waiting for the tables'; do
        n=$((n + 1))
        [ "$n" -lt 60 ] || exit 1
        sleep 2
      done
