---
says: |
  Nothing is wrong. The site has awkward applications: a bare pod on w1 with its work in an emptyDir, which selects that node by a
  label; a Deployment whose hostPath /mnt/inbox is empty between jobs; and a Deployment on the control plane node m1.
nodes: [m1]
steps:
  - sh: |
      api="kubectl --kubeconfig $ADMIN -n office"
      $api create namespace office
      $api label node w1 example.test/pool=fast
      until $api get serviceaccount default; do sleep 1; done
      $api apply -f - <<'YAML'
      apiVersion: v1
      kind: Pod
      metadata: {name: notebook}
      spec:
        nodeSelector: {example.test/pool: fast}
        containers: [{name: web, image: "registry.k8s.io/kuberevive/web:1", volumeMounts: [{name: work, mountPath: /work}]}]
        volumes: [{name: work, emptyDir: {}}]
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: importer}
      spec:
        selector: {matchLabels: {app: importer}}
        template:
          metadata: {labels: {app: importer}}
          spec:
            nodeSelector: {kubernetes.io/hostname: w1}
            containers: [{name: web, image: "registry.k8s.io/kuberevive/web:1", volumeMounts: [{name: inbox, mountPath: /inbox}]}]
            volumes: [{name: inbox, hostPath: {path: /mnt/inbox, type: DirectoryOrCreate}}]
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: wiki}
      spec:
        selector: {matchLabels: {app: wiki}}
        template:
          metadata: {labels: {app: wiki}}
          spec:
            nodeSelector: {kubernetes.io/hostname: m1}
            tolerations: [{operator: Exists, effect: NoSchedule}]
            containers: [{name: web, image: "registry.k8s.io/kuberevive/web:1"}]
      YAML
      $api wait deployment --all --for condition=Available --timeout 120s
      $api wait pod/notebook --for condition=Ready --timeout 120s
      sync
  - nodes: [w1]
    sh: |
      for work in /var/lib/kubelet/pods/*/volumes/kubernetes.io~empty-dir/work; do echo 'three days of results' >"$work/results"; done
      sync
