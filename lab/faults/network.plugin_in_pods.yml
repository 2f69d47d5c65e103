says: |
  Nothing is broken: a DaemonSet writes the CNI configuration of each node when its pod starts, as those of Calico, Cilium and kindnet do.
nodes: [all]
steps:
  - sh: |
      cp /etc/cni/net.d/10-lab.conflist /usr/lib/lab.conflist
      mv /etc/cni/net.d/10-lab.conflist /etc/cni/net.d/10-kindnet.conflist
  - nodes: [m1]
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api create namespace network
      $api -n network apply -f - <<EOF
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: installer}
      spec:
        selector: {matchLabels: {app: installer}}
        template:
          metadata: {labels: {app: installer}}
          spec:
            hostNetwork: true
            terminationGracePeriodSeconds: 1
            tolerations: [{operator: Exists}]
            containers:
              - name: install
                image: registry.k8s.io/kuberevive/web:1
                command: [/usr/bin/sh, -c, cp /usr/lib/lab.conflist /cni/10-kindnet.conflist && exec sleep infinity]
                securityContext: {runAsUser: 0}
                volumeMounts:
                  - {name: cni, mountPath: /cni}
                  - {name: usr, mountPath: /usr, readOnly: true}
                  - {name: usr, mountPath: /lib, subPath: lib, readOnly: true}
                  - {name: usr, mountPath: /lib64, subPath: lib64, readOnly: true}
            volumes:
              - {name: cni, hostPath: {path: /etc/cni/net.d}}
              - {name: usr, hostPath: {path: /usr}}
      EOF
      $api -n network rollout status daemonset installer --timeout=90s
