says: >-
  On the layout of Kubespray, all masters are lost with their units, and come back from a backup. The second etcd, which
  holds the events, starts empty, so the API servers start too.
profile: v1.31
layout: kubespray
playbook: restore-cluster
backup: [etcd.events_apart]
breaks:
  - {fault: host.reinstalled}
allow: ["backup.restore={backup}"]
finds:
  host.unreachable: [m1, m2, m3]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*", "runtime.*"]
steps:
  node_rebuild: [m1, m2, m3]
also:
  kubelet_start: [m1, m2, m3]
  service_start: [m1, m2, m3]
  etcd_hold: [m1, m2, m3]
  etcd_member_replace: [m1, m2, m3]
  etcd_quorum_restore: [one]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
prove:
  - {at: m1, sh: "grep -q overrides /etc/kubernetes/manifests/kube-apiserver.yaml"}
  - {at: m2, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf get events -A -o name | grep -q event"}
  - {at: m3, sh: "systemctl is-active etcd-events && systemctl is-enabled etcd-events"}
