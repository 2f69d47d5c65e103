---
says: |
  The time service has died, and nothing starts it again. (A program that only waits takes its place, because all nodes share one clock.)
nodes: [w1]
steps:
  - sh: |
      printf '%s\n' '[Service]' 'ExecStart=/bin/sleep infinity' '[Install]' WantedBy=multi-user.target >/etc/systemd/system/chronyd.service
      systemctl enable --now chronyd.service 2>/dev/null
      systemctl kill --signal KILL chronyd.service
