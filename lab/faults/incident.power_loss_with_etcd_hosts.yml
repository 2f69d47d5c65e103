says: |
  The incident of power_loss in a cluster with external etcd. All certificates have expired, also on the etcd hosts, of which only one has
  the key of their CA. One of them has a full disk and has lost its data, and the worker's kubelet is disabled.
nodes: [all]
steps:
  - power: cut
  - fault: pki.certs_expired
    nodes: [m1, e1, e2, e3]
  - fault: pki.admin_kubeconfig_stale
    nodes: [m1]
  - fault: kubelet.client_cert_expired
    nodes: [m1, w1]
  - fault: etcd.member_data_lost
    nodes: [e2]
  - fault: host.disk_full
    nodes: [e2]
  - fault: host.service_disabled
    nodes: [w1]
  - power: "on"
  # A little space can come free after the boot, and etcd then starts on its empty directory. Let that happen first.
  - sh: timeout 90 sh -c 'until [ -d /var/lib/etcd/member/wal ]; do sleep 1; done' || true
    nodes: [e2]
