---
says: >-
  A command that systemd runs before the kubelet fails, and systemd has given up. No start is tried first. With consent, that one
  line is made optional, and the rest of its drop-in stays in force.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: kubelet.start_command_fails}
settle: 45
allow: [config.revert]
finds:
  kubelet.down: [w1]
evidence:
  kubelet.down: "30-installer.conf:7: ExecStartPre=/sbin/sysctl"
follows: [host.service_disabled, "node.*", "addon.*"]
steps:
  config_revert: [w1]
prove:
  - at: w1
    sh: |
      cd /etc/systemd/system/kubelet.service.d
      [ "$(grep -e =- 30-installer.conf)" = "ExecStartPre=-/sbin/sysctl -w net.ipv4.tcp_tw_recycle=0" ]
      [ "$(wc -l <30-installer.conf)" = 8 ] && [ -e /run/installer-prepared ] && systemctl is-active kubelet
