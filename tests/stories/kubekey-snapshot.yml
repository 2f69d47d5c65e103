says: On the layout of KubeKey, its own snapshot is found and restored, and a drop-in comes back with the name and address of its node.
profile: v1.31
layout: kubekey
breaks:
  - {fault: incident.kubekey_disks_lost}
settle: 30
allow: ["etcd.snapshot_restore=m1:/var/backups/kube_etcd/etcd-2026-01-02-02-00-01/snapshot.db"]
finds:
  etcd.member_data_lost: [m1, m2, m3]
  host.unit_damaged: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", "kubelet.*", "etcd.*", host.service_disabled]
steps:
  unit_restore: [m2]
  etcd_hold: [m1, m2, m3]
  etcd_quorum_restore: [m1]
  etcd_member_replace: [m2, m3]
also:
  kubelet_start: [m1, m2, m3]
  service_start: [m1, m2, m3]
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  kubelet_relist: [m1, m2, m3, w1]
prove:
  - {at: m2, sh: "grep -q -e \"--node-ip=$(hostname -i) --hostname-override=m2\" /etc/systemd/system/kubelet.service.d/10-kubeadm.conf"}
