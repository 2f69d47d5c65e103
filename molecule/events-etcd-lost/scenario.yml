like: kubespray-lost
says: All masters of a cluster with a second etcd for events are lost. That etcd starts empty, so the API servers start too.
backup: [etcd.events_apart]
prove:
  - {at: m1, sh: "grep -q overrides /etc/kubernetes/manifests/kube-apiserver.yaml"}
  - {at: m2, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf get events -A -o name | grep -q event"}
  - {at: m3, sh: "systemctl is-active etcd-events && systemctl is-enabled etcd-events"}
everyday: false # only in make test-all: lost-only-master takes the same way
