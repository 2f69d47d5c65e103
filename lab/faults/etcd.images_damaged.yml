says: |
  After fsck, the programs of etcd and kube-apiserver are empty in their images, and the data of the member is gone.
nodes: [m2]
steps:
  - power: "off"
  - sh: |
      layers=/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs
      [ ! -e /etc/docker/daemon.json ] || layers=/var/lib/docker/overlay2
      find $layers -type f -perm -100 \( -name etcd -o -name kube-apiserver \) -exec truncate -s 0 {} +
      rm -rf /var/lib/etcd/member
  - power: "on"
  - sh: |
      for name in etcd kube-apiserver; do
        timeout 240 sh -c "until grep -qs 'exec format error' /var/log/pods/*/$name/*.log; do sleep 1; done"
      done
