says: |
  Beside the snapshot of last night, there are one whose transfer was interrupted, one of another cluster, and one that takes more
  room than the disk has left.
nodes: [m1]
steps:
  - fault: etcd.snapshot_saved
  - sh: |
      image=/proc/$(pgrep -x etcd)/root
      export PATH=$image/usr/local/bin:$image/usr/bin:$PATH ETCDCTL_API=3 ETCDCTL_ENDPOINTS=http://127.0.0.1:3379
      cd /srv
      head -c $(($(stat -c %s /var/backups/etcd/nightly.db) / 2)) /var/backups/etcd/nightly.db >torn.db
      cp /var/backups/etcd/nightly.db large.db
      fallocate --keep-size -l "$(($(df -Pk . | awk 'NR == 2 { print $4 }') / 2))KiB" large.db
      etcd --name other --data-dir other --listen-client-urls $ETCDCTL_ENDPOINTS --advertise-client-urls $ETCDCTL_ENDPOINTS \
          --listen-peer-urls http://127.0.0.1:3380 --initial-advertise-peer-urls http://127.0.0.1:3380 \
          --initial-cluster other=http://127.0.0.1:3380 >/dev/null 2>&1 &
      etcdctl --dial-timeout 60s --command-timeout 60s put /registry/namespaces/kube-system other
      etcdctl snapshot save foreign.db
      kill $!
      wait
      rm -rf other
