says: |
  The storage with the data of all etcd members has died, and a power cut has left the drop-in of a kubelet empty. What is left is
  the snapshot that the timer of KubeKey saved.
nodes: [m1, m2, m3]
steps:
  - nodes: [m1]
    sh: |
      mkdir -p /var/backups/kube_etcd/etcd-2026-01-02-02-00-01
      etcdctl --endpoints https://127.0.0.1:2379 --cacert $ETCD_CA --cert $ETCD_CERT --key $ETCD_KEY \
        snapshot save /var/backups/kube_etcd/etcd-2026-01-02-02-00-01/snapshot.db
      sync
  - power: cut
  - sh: rm -rf /var/lib/etcd/member
  - nodes: [m2]
    sh: ": >/etc/systemd/system/kubelet.service.d/10-kubeadm.conf"
  - power: "on"
