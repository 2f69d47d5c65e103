says: |
  A snapshot was restored on each control plane node without --name and --initial-cluster. Three healthy clusters of one member each, all with
  the same IDs, are behind one load balancer, and drift apart.
nodes: [m1, m2, m3]
steps:
  - sh: |
      bin=/proc/$(pgrep -xo etcd)/root/usr/local/bin
      cd /etc/kubernetes/pki/etcd
      "$bin/etcdctl" --endpoints https://127.0.0.1:2379 --cacert ca.crt --cert server.crt --key server.key snapshot save /root/etcd-backup.db
      "$bin/etcdutl" snapshot restore /root/etcd-backup.db --data-dir /var/lib/etcd.new
      sync
  - power: "off"
  - sh: mv /var/lib/etcd /var/lib/etcd.old && mv /var/lib/etcd.new /var/lib/etcd
  - power: "on"
  - sh: |
      for _ in $(seq 60); do
          kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://127.0.0.1:6443 --request-timeout=5s -n default \
              create configmap "only-on-$1" 2>/dev/null && exit
          sleep 3
      done
      exit 1
