says: kube-vip mounts super-admin.conf on a node that has no such file, so the container runtime makes a directory.
nodes: [m1]
steps:
  - sh: |
      rm -f /etc/kubernetes/super-admin.conf
      cat >/root/kube-vip.yaml <<EOF
      apiVersion: v1
      kind: Pod
      metadata: {name: kube-vip, namespace: kube-system}
      spec:
        containers:
          - name: kube-vip
            image: registry.k8s.io/kuberevive/web:1
            volumeMounts:
              - name: kubeconfig
                mountPath: /etc/kubernetes/admin.conf
        volumes:
          - name: kubeconfig
            hostPath:
              path: /etc/kubernetes/super-admin.conf
      EOF
      mv /root/kube-vip.yaml /etc/kubernetes/manifests/
