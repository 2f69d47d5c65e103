---
says: |
  Since a worker's power cut, a database crashes and the pod of a virtual machine is Failed. Somebody then applies the database's manifest
  with 0 replicas, and again with 1. Its template has never changed, but its pod and the records of that pod are new.
nodes: [w1]
steps:
  - sh: mkdir -p /run/db && echo 1 >/run/db/wal && chmod -R a+rX /run/db # stands for what the cut destroys
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n store" image=registry.k8s.io/kuberevive/web:1
      $api create namespace store
      until $api get serviceaccount default; do sleep 1; done
      # A script stands for the database, and borrows the node's programs.
      cat >/root/db.yml <<END
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        replicas: 1
        serviceName: db
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec:
            nodeSelector: {kubernetes.io/hostname: $1}
            terminationGracePeriodSeconds: 1
            containers:
              - name: db
                image: $image
                command: [/usr/bin/sh, -c, "[ -s /data/wal ] || { echo 'PANIC: could not locate a valid checkpoint record'; exit 1; }; exec sleep 1d"]
                volumeMounts:
                  - {name: data, mountPath: /data}
                  - {name: usr, mountPath: /usr, readOnly: true}
                  - {name: lib, mountPath: /lib, readOnly: true}
                  - {name: lib64, mountPath: /lib64, readOnly: true}
            volumes:
              - {name: data, hostPath: {path: /run/db, type: DirectoryOrCreate}}
              - {name: usr, hostPath: {path: /usr}}
              - {name: lib, hostPath: {path: /lib}}
              - {name: lib64, hostPath: {path: /lib64}}
      END
      $api apply -f /root/db.yml
      # A ConfigMap stands for the object of the virtual machine, whose pod is never restarted.
      uid=$($api create configmap erp -o 'jsonpath={.metadata.uid}')
      $api create -f - <<END
      apiVersion: v1
      kind: Pod
      metadata:
        name: virt-launcher-erp
        ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: erp, controller: true, uid: $uid}]
      spec:
        restartPolicy: Never
        nodeSelector: {kubernetes.io/hostname: $1}
        containers: [{name: compute, image: "$image"}]
      END
      $api rollout status statefulset/db --timeout=120s
      $api wait pod/virt-launcher-erp --for condition=Ready --timeout=120s
      sleep 15
  - sh: sync
  - power: cut
  - power: "on"
  - at: peer
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n store"
      until_it_crashes() {
        n=0
        until $api get pod db-0 --no-headers | grep -q CrashLoopBackOff; do
          n=$((n + 1))
          [ "$n" -lt 90 ] || exit 1
          sleep 2
        done
      }
      until_it_crashes
      sed 's/replicas: 1/replicas: 0/' /root/db.yml | $api apply -f -
      while $api get pod db-0; do sleep 1; done
      $api apply -f /root/db.yml
      until_it_crashes
