says: |
  A drop-in of the installer sets a kernel parameter before the kubelet starts, and the kernel of the next boot does not have that
  parameter. systemd gives up after five attempts.
nodes: [w1]
steps:
  - sh: |
      mkdir -p /etc/systemd/system/kubelet.service.d
      cat >/etc/systemd/system/kubelet.service.d/30-installer.conf <<'UNIT'
      [Unit]
      StartLimitIntervalSec=30
      StartLimitBurst=5
      [Service]
      RestartSec=1
      ExecStartPre=/bin/mkdir -p /var/lib/cni
      ExecStartPre=/sbin/sysctl -w net.ipv4.tcp_tw_recycle=0
      ExecStartPre=/bin/touch /run/installer-prepared
      UNIT
      sync
  - power: reboot
