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
also: [kubelet_start, service_start, etcd_hold, etcd_member_replace, etcd_quorum_restore, kubelet_backoff_reset, controller_backoff_reset,
       controller_restart, component_restart, kubelet_relist]
prove:
  - {at: m1, sh: "grep -q overrides /etc/kubernetes/manifests/kube-apiserver.yaml"}
  - {at: m2, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf get events -A -o name | grep -q event"}
  - {at: m3, sh: "systemctl is-active etcd-events && systemctl is-enabled etcd-events"}
