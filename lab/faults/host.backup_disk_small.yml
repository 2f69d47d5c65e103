says: |
  No fault yet: the disk with the run directory has no room for a copy of the data of etcd.
nodes: [m2]
steps:
  - sh: |
      mkdir -p /var/lib/kuberevive
      mount -t tmpfs -o size=20m,mode=700 small /var/lib/kuberevive
