says: |
  The Service of a dashboard was given the address and the port of the API as its external IP. kube-proxy sends each new connection
  of the nodes to that pod, so that their kubelets do not report after a restart.
nodes: [m1]
steps:
  - sh: |
      kubectl create namespace dashboard
      kubectl -n dashboard create deployment dashboard --image registry.k8s.io/kuberevive/web:1
      kubectl -n dashboard rollout status deployment/dashboard --timeout=120s
      kubectl -n dashboard create -f - <<EOF
      apiVersion: v1
      kind: Service
      metadata: {name: dashboard}
      spec:
        selector: {app: dashboard}
        externalIPs: ["${2%.*}.10"]
        publishNotReadyAddresses: true
        ports: [{port: 6443, targetPort: 8443}]
      EOF
      sleep 8 # until kube-proxy has followed
  - nodes: [m1, w1]
    sh: systemctl restart kubelet
