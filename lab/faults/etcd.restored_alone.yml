says: |
  An operator has restored the only etcd member from a snapshot, without a higher revision, and has restarted nothing else. The API server
  keeps its cache of the lost state, and passes no change on.
nodes: [m1]
steps:
  - fault: etcd.snapshot_ages
  - sh: |
      pid=$(pgrep -xo etcd)
      kill -STOP "$pid"
      mv /var/lib/etcd /var/lib/etcd.old
      mv /var/lib/etcd.new /var/lib/etcd
      sync
      kill -KILL "$pid"
      api="kubectl --kubeconfig $ADMIN --request-timeout=5s -n default"
      timeout 180 sh -c "until $api get deployment late 2>&1 | grep -q NotFound; do sleep 2; done"
