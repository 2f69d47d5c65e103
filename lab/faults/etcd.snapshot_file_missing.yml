says: |
  After a power cut, the database of etcd is older than its last raft snapshot. etcd looks for the database of that snapshot, and exits with
  "failed to find database snapshot file".
nodes: [m1]
steps:
  - fault: etcd.snapshots_frequent
  - power: "off"
  - sh: mv /root/earlier /var/lib/etcd/member/snap/db
  - power: "on"
  - sh: |
      for _ in $(seq 120); do
          grep -qsE "failed to find database snapshot file|snapshot file doesn't exist" /var/log/pods/kube-system_etcd-*/etcd/*.log && exit 0
          sleep 1
      done
      exit 1
