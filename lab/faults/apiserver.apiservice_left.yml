---
says: metrics-server was removed and its APIService stayed, so a deleted namespace stays Terminating.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api create -f - <<EOF
      apiVersion: apiregistration.k8s.io/v1
      kind: APIService
      metadata: {name: v1beta1.metrics.k8s.io}
      spec:
        group: metrics.k8s.io
        version: v1beta1
        groupPriorityMinimum: 100
        versionPriority: 100
        service: {namespace: kube-system, name: metrics-server}
      EOF
      $api create namespace old
      sleep 10
      $api delete namespace old --wait=false
