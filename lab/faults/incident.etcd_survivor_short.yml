says: |
  The power of the whole cluster goes, on disks that acknowledge writes too early. m2 loses its etcd database. m1 keeps its database, but
  loses the last hundred entries of its write-ahead log.
nodes: [all]
steps:
  - sh: |
      cp -a /var/lib/etcd/member/wal /var/tmp/wal
      for n in $(seq 100); do printf -- '---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: late-%s}}\n' "$n"; done |
        kubectl --kubeconfig "$ADMIN" -n default create -f -
      sleep 1 # etcd writes its database every 100 ms
      sync
    nodes: [m1]
  - power: cut
  - sh: rm -r /var/lib/etcd/member/wal && mv /var/tmp/wal /var/lib/etcd/member/wal
    nodes: [m1]
  - sh: truncate -s 4096 /var/lib/etcd/member/snap/db
    nodes: [m2]
  - power: "on"
