says: |
  On the only control plane node, a snapshot was restored into a new directory. --data-dir was changed, but not the volume of the pod. After
  a reboot, etcd runs empty inside its container, and both real copies lie unused.
nodes: [m1]
steps:
  - sh: |
      umask 077
      bin=/proc/$(pgrep -xo etcd)/root/usr/local/bin manifest=/etc/kubernetes/manifests/etcd.yaml
      cd /etc/kubernetes/pki/etcd
      "$bin/etcdctl" --endpoints https://127.0.0.1:2379 --cacert ca.crt --cert server.crt --key server.key snapshot save /root/etcd-backup.db
      "$bin/etcdutl" snapshot restore /root/etcd-backup.db --data-dir /var/lib/etcd-restored
      sed 's|--data-dir=.*|--data-dir=/var/lib/etcd-restored|' $manifest >/root/edit
      mv /root/edit $manifest
      sync
  - power: reboot
