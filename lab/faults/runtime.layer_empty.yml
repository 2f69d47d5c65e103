says: |
  The worker lost power before a freshly unpacked image had reached its disk. The image is there and its blob is whole, but its program
  has no bytes: every pod of the Deployment web ends with "exec format error".
nodes: [w1]
steps:
  - power: "off"
  - sh: |
      layers=/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs
      [ ! -e /etc/docker/daemon.json ] || layers=/var/lib/docker/overlay2
      find $layers -type f -path '*/usr/local/bin/web' -exec truncate -s 0 {} +
  - power: "on"
  - sh: timeout 240 sh -c 'until grep -rqs "exec format error" /var/log/pods/shop_web-*; do sleep 1; done'
