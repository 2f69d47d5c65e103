says: |
  No fault yet: a nightly job saves a snapshot of etcd.
nodes: [m1]
steps:
  - sh: |
      mkdir -p /var/backups/etcd
      pki=/etc/kubernetes/pki/etcd
      image=/proc/$(pgrep -x etcd)/root
      PATH=$image/usr/local/bin:$image/usr/bin ETCDCTL_API=3 etcdctl --command-timeout 60s \
          --endpoints https://127.0.0.1:2379 --cacert $pki/ca.crt \
        --cert $pki/server.crt --key $pki/server.key snapshot save /var/backups/etcd/nightly.db
      sync
