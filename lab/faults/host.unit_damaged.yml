says: |
  The power failed during an upgrade of packages. The unit of the kubelet is empty, which systemd takes for masked, and its drop-in is
  cut off.
nodes: [w1]
steps:
  - power: "off"
  - sh: |
      cd /usr/lib/systemd/system
      truncate -s 0 kubelet.service
      truncate -s 200 kubelet.service.d/10-kubeadm.conf
  - power: "on"
