says: On the layout of Kubespray, the settings of an etcd member are empty. They come from the backup, and the member keeps its data.
profile: v1.31
layout: kubespray
backup: []
breaks:
  - {fault: etcd.unit_damaged}
settle: 30
finds:
  etcd.unit_damaged: [m2]
follows: ["host.service_disabled", "etcd.*", "apiserver.*", "controllers.*"]
steps:
  unit_restore: [m2]
also:
  etcd_release: [m2]
  service_start: [m2]
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
