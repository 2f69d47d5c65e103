---
says: |
  Somebody has turned ufw on with its defaults, with SSH allowed, and with a rule that keeps pods from port 9153. Needs a virtual machine.
nodes: [w1]
steps:
  - sh: |
      ufw allow 22/tcp
      ufw route reject proto tcp from 10.244.0.0/16 to any port 9153
      ufw --force enable
      systemctl -q enable ufw
      sync
