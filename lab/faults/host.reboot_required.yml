says: |
  An unattended upgrade has installed a library, and asks for a reboot.
nodes: [w1]
steps:
  - sh: |
      touch /run/reboot-required
      echo libc6 >/run/reboot-required.pkgs
