---
says: |
  Against a leak of memory, somebody has set up a timer that kills the shims of containerd. Each time, all pods lose their sandbox.
nodes: [w1]
steps:
  - sh: |
      printf '%s\n' '[Service]' Type=oneshot "ExecStart=/bin/sh -c 'kill -9 \$\$(pidof containerd-shim-runc-v2)'" >/etc/systemd/system/tidy.service
      printf '%s\n' '[Timer]' OnActiveSec=1 OnUnitActiveSec=40 AccuracySec=1 >/etc/systemd/system/tidy.timer
      systemctl daemon-reload
      systemctl start tidy.timer
