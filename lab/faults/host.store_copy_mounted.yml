says: |
  The store of containerd was copied to a disk of its own, and only that copy has the image web:2. After a power cut, the pods start from
  the earlier store, and the disk is mounted over it. A bind mount stands for the disk. A new pod needs that image.
nodes: [w1]
steps:
  - sh: ctr -n k8s.io images tag registry.k8s.io/kuberevive/web:1 registry.k8s.io/kuberevive/web:2 && sync
  - power: "off"
  - sh: mkdir -p /srv && cp -a /var/lib/containerd /srv/containerd-disk
  - power: "on"
  - sh: |
      systemctl start containerd
      ctr -n k8s.io images rm registry.k8s.io/kuberevive/web:2
      for _ in $(seq 60); do
        ! pidof web >/dev/null || break
        sleep 2
      done
      sleep 10
      pidof web >/root/earlier-pids
      echo '/srv/containerd-disk /var/lib/containerd none bind 0 0' >>/etc/fstab
      systemctl daemon-reload
      mountpoint -q /var/lib/containerd || mount /var/lib/containerd
  - at: peer
    sh: kubectl --kubeconfig $ADMIN -n shop create deployment newer --image registry.k8s.io/kuberevive/web:2
