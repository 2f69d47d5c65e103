---
says: |
  The application erp/pg crashes, and prints passwords: one from a variable, one from a Secret in a variable, one from a mounted Secret,
  one from its arguments, and some that it was never given. The given ones are ordinary words of error messages. erp/report leaves them
  in its termination message, erp/probed in the output of its probe, and erp/hooked in that of its hook. Another team's pod crashes, too.
  The pods borrow the shell of their node.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      for space in erp billing-system; do
        $api create namespace $space
        until $api -n $space get serviceaccount default; do sleep 1; done
      done
      $api -n erp create secret generic logins --from-literal=variable='stale tenant' --from-literal=file='dirty cursor'
      $api -n erp create configmap scripts --from-literal=say='
        for word in "$FIRST" "$SECOND" "$(cat /logins/file)" "$1" marzipan 80412977; do echo "error: could not start with $word"; done
        echo "error: redis-cli -h db -a tablespace failed"
        echo "ERROR: ALTER USER app WITH PASSWORD \"heartbeat-quorum\" failed"
        echo "error: Post https://hooks.example/T0/B0/wombatxyz failed"'
      # workload NAMESPACE NAME SCRIPT [FIELDS OF THE CONTAINER]
      workload() {
        cat <<END
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {namespace: $1, name: $2}
      spec:
        selector: {matchLabels: {app: $2}}
        template:
          metadata: {labels: {app: $2}}
          spec:
            nodeSelector: {kubernetes.io/hostname: w1}
            terminationGracePeriodSeconds: 1
            volumes:
              - {name: bin, hostPath: {path: /usr/bin}}
              - {name: lib, hostPath: {path: /lib}}
              - {name: lib64, hostPath: {path: /lib64, type: DirectoryOrCreate}}
              - {name: logins, secret: {secretName: logins, optional: true}}
              - {name: scripts, configMap: {name: scripts, optional: true}}
            containers:
              - {name: app, image: "registry.k8s.io/kuberevive/web:1", command: [/bin/sh, -c, '$3', sh, idle vault], ${4:-}
                 volumeMounts: [{name: logins, mountPath: /logins}, {name: scripts, mountPath: /scripts},
                                {name: bin, mountPath: /bin}, {name: lib, mountPath: /lib}, {name: lib64, mountPath: /lib64}],
                 env: [{name: PATH, value: /bin}, {name: FIRST, value: hung archive},
                       {name: SECOND, valueFrom: {secretKeyRef: {name: logins, key: variable, optional: true}}}]}
      END
      }
      say='command: [/bin/sh, -c, "sh /scripts/say; exit 1"]'
      {
        workload erp pg '. /scripts/say; echo "FATAL: lock file \"postmaster.pid\" is empty"; exit 1'
        workload erp report '{ . /scripts/say; echo "no such file /data/x"; } | tail -n 5 >/dev/termination-log; exit 1'
        workload erp probed 'while :; do sleep 9; done' "readinessProbe: {periodSeconds: 2, exec: {$say}},"
        workload erp hooked 'while :; do sleep 9; done' "lifecycle: {postStart: {exec: {$say}}},"
        workload billing-system toy 'echo FATAL: the foreign bucket is gone; exit 1'
      } | $api apply -f -
      n=0
      until [ "$($api -n erp get pod -l app=pg -o 'jsonpath={..restartCount}')" -ge 2 ]; do
        n=$((n + 1))
        [ "$n" -lt 120 ] || exit 1
        sleep 2
      done
      $api -n erp logs deployment/pg | grep 'dirty cursor'
