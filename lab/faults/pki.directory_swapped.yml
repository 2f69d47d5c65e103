says: |
  An operator has put an equal copy in the place of etcd's certificate directory. The running member still has the deleted directory
  mounted, and reads its certificate for each new connection.
nodes: [m2]
steps:
  - sh: |
      cd /etc/kubernetes/pki
      cp -a etcd etcd.new
      rm -r etcd
      mv etcd.new etcd
      sync
