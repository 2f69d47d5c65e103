---
# A check with a command, for Debian and Ubuntu. Copy this file to group_vars/all/ beside your inventory.
kuberevive_checks_reboot:
  - name: reboot_required
    command: |
      [ -e /run/reboot-required ] || exit 0
      sort -u /run/reboot-required.pkgs
      exit 1
    timeout: 5
    severity: warning
    summary: updated packages wait for a reboot
    advice: drain the node and reboot it in the next maintenance window
