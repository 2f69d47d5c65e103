says: |
  Somebody has deleted a namespace with everything in it. The last snapshot of etcd, which a nightly job saved on m1, still has it.
  It lacks a pod that was started later.
nodes: [m1]
steps:
  - fault: etcd.snapshot_saved
  - sh: |
      kubectl --kubeconfig /etc/kubernetes/admin.conf create configmap after-the-snapshot
      kubectl --kubeconfig /etc/kubernetes/admin.conf run phantom --image registry.k8s.io/kuberevive/web:1
      kubectl --kubeconfig /etc/kubernetes/admin.conf wait pod phantom --for condition=Ready --timeout=120s
      kubectl --kubeconfig /etc/kubernetes/admin.conf delete namespace shop --timeout=120s
