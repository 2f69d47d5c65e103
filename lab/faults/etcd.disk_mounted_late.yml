says: |
  After a power cut, etcd's own disk is mounted late, because its check takes long, and nothing makes the kubelet wait for it. etcd has
  started as a new cluster on the empty directory below the mount, while /var/lib/etcd shows all the data. A bind mount stands for the disk.
nodes: [m1]
steps:
  - power: "off"
  - sh: |
      mkdir -p /srv
      mv /var/lib/etcd /srv/etcd-disk
      mkdir -m 700 /var/lib/etcd
  - power: "on"
  - sh: |
      for _ in $(seq 90); do
        ! kubectl --kubeconfig /etc/kubernetes/super-admin.conf --server "https://$2:6443" --request-timeout=5s get namespace kube-system || break
        sleep 2
      done
      [ -d /var/lib/etcd/member/wal ]
      echo '/srv/etcd-disk /var/lib/etcd none bind,nofail 0 0' >>/etc/fstab
      systemctl daemon-reload
      mountpoint -q /var/lib/etcd || mount /var/lib/etcd
