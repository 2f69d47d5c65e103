says: |
  The join of a second control plane node has failed after its voting etcd member was added. That machine is gone, one of two is no
  quorum, and the first node was rebooted.
nodes: [m1]
steps:
  - sh: |
      ip=$(hostname -i)
      "/proc/$(pgrep -xo etcd)/root/usr/local/bin/etcdctl" --endpoints https://127.0.0.1:2379 --cacert $ETCD_CA --cert $ETCD_CERT \
        --key $ETCD_KEY member add m2 --peer-urls="https://${ip%.*}.12:2380" >/dev/null
      sleep 3
      sync
  - power: cut
  - power: "on"
