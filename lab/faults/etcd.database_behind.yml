says: |
  In a power cut, the disk has lost the last writes to the database of the only etcd member: it is older than raft's last snapshot, and etcd
  panics. The ConfigMap only-in-wal is only in the write-ahead log.
nodes: [m1]
steps:
  - fault: etcd.snapshot_saved
  - sh: |
      manifest=/etc/kubernetes/manifests/etcd.yaml snap=/var/lib/etcd/member/snap
      mv /var/backups/etcd/nightly.db /root/db
      truncate -s -32 /root/db
      kubectl --kubeconfig $ADMIN -n default create configmap only-in-wal --from-literal=a=b >/dev/null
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
