says: |
  A drop-in lets containerd only start with a device that is gone, and the unit was stopped.
  So no log shows the reason before somebody starts it.
nodes: [w1]
steps:
  - sh: |
      mkdir -p /etc/systemd/system/containerd.service.d
      printf '[Service]\nExecCondition=/bin/true\nExecCondition=/usr/bin/test -e /dev/accelerator0\n' \
          >/etc/systemd/system/containerd.service.d/30-device.conf
      systemctl daemon-reload
      systemctl stop containerd
