says: A power cut has zeroed two leaf pages of the only etcd database. The write-ahead log is whole.
nodes: [m1]
steps:
  - sh: |
      systemctl stop kubelet
      pkill -9 -x etcd
      sleep 1
      db=/var/lib/etcd/member/snap/db
      for page in $(grep -abo /registry/clusterroles/ $db | awk -F: '{ print int($1 / 4096) }' | uniq); do
          [ "$(od -An -tu8 -j $((page * 4096)) -N 8 $db | tr -d ' ')" != "$page" ] || echo "$page"
      done | sed -n '4p; 9p' | while read -r page; do dd if=/dev/zero of=$db bs=4096 seek="$page" count=1 conv=notrunc status=none; done
      sync
  - power: cut
  - power: "on"
