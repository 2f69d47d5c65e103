---
says: |
  The server of a hard NFS mount below the kubelet's directory is gone, and the program of a FUSE mount no longer answers. Needs a
  virtual machine.
nodes: [w1]
steps:
  - sh: |
      volume=/var/lib/kubelet/plugins/kubernetes.io/csi/nfs.csi.k8s.io/data/globalmount
      mkdir -p /srv/share /mnt/bucket "$volume"
      mount -t tmpfs none /srv/share
      echo '/srv/share 127.0.0.1(rw,no_root_squash,fsid=0,no_subtree_check)' >/etc/exports
      systemctl start nfs-server
      mount -t nfs4 -o hard,timeo=50 127.0.0.1:/ "$volume"
      systemctl stop nfs-server nfsdcld # without its server, nfsdcld floods the journal
      exec 7<>/dev/fuse
      mount -i -t fuse.bucket -o fd=7,rootmode=40000,user_id=0,group_id=0 bucket /mnt/bucket
      setsid sleep 86400 >/dev/null 2>&1 </dev/null &
