says: |
  Nothing is broken: workloads with a service account of their own run in the cluster. Among them are a storage driver, pods with local
  data, and two with a disruption budget. The UIDs of their pods are noted in /root/api-clients.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api create namespace clients
      $api -n clients create serviceaccount client
      $api -n kube-system create serviceaccount client
      workload() { # NAMESPACE KIND NAME SETTINGS VOLUME
        $api -n "$1" apply -f - <<EOF
      apiVersion: apps/v1
      kind: $2
      metadata: {name: $3}
      spec:
        $4
        selector: {matchLabels: {client: $3}}
        template:
          metadata: {labels: {client: $3}}
          spec:
            serviceAccountName: client
            nodeSelector: {kubernetes.io/hostname: w1}
            terminationGracePeriodSeconds: 1
            containers: [{name: web, image: "registry.k8s.io/kuberevive/web:1"}]
            volumes: [$5]
      EOF
        $api -n "$1" rollout status "$2/$3" --timeout=120s
      }
      workload clients StatefulSet db 'replicas: 2' ''
      workload clients Deployment guarded '' ''
      workload clients DaemonSet driver '' '{name: a, hostPath: {path: /var/lib/kubelet/plugins_registry}}'
      workload kube-system Deployment cache '' '{name: a, emptyDir: {}}'
      for name in db guarded; do $api -n clients create pdb $name --selector client=$name --min-available 1; done
      $api get pods -A -l client -o 'jsonpath={.items[*].metadata.uid}' | xargs -n 1 >/root/api-clients
      sync
