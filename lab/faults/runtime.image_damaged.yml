says: |
  The power failed right after images were pulled: the runtime has their records, but a program in them is empty. On a control plane node
  it is kube-scheduler, on a worker that of the pause image.
nodes: [m1, w1]
steps:
  - power: "off"
  - sh: |
      layers=/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs name=pause
      [ ! -e /etc/docker/daemon.json ] || layers=/var/lib/docker/overlay2
      [ ! -e /etc/kubernetes/admin.conf ] || name=kube-scheduler
      : >"$(find $layers -type f -perm -100 -name $name)"
  - power: "on"
