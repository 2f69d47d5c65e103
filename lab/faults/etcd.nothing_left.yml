says: The disk with the data of the only etcd member has died, and there is no snapshot and no backup.
nodes: [m1]
steps:
  - power: cut
  - sh: rm -rf /var/lib/etcd/member
  - power: "on"
