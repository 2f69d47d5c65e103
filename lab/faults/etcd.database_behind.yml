says: |
  In a power cut, the disk has lost the last writes to the database of the only etcd member: it is older than raft's last snapshot, and etcd
  panics. The ConfigMap only-in-wal is only in the write-ahead log.
nodes: [m1]
steps:
  - sh: |
      manifest=/etc/kubernetes/manifests/etcd.yaml snap=/var/lib/etcd/member/snap
      "/proc/$(pgrep -xo etcd)/root/usr/local/bin/etcdctl" --endpoints https://127.0.0.1:2379 --cacert $ETCD_CA --cert $ETCD_CERT \
        --key $ETCD_KEY snapshot save /root/db >/dev/null 2>&1
      truncate -s -32 /root/db
      kubectl -n default create configmap only-in-wal --from-literal=a=b >/dev/null
      # A low snapshot count stands in for hours of uptime.
      cp -p $manifest /root/etcd.yaml
      sed '/--snapshot-count=/d; s|^    - etcd$|&\n    - --snapshot-count=20|' $manifest >/root/edit
      mv /root/edit $manifest
      timeout 150 sh -c "until find $snap -name '*.snap' -newer /root/db | grep -q .; do sleep 1; done"
      sleep 3
      systemctl stop kubelet
      mv /root/etcd.yaml $manifest
      mv /root/db $snap/db
      sync
  - power: cut
  - power: "on"
