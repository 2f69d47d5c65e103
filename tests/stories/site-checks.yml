says: >-
  A site uses both example checks, and both find their problem. A stopped kubelet is repaired as usual, and the site's
  findings stay in the report. The worker may swap, and keeps its swap. The master has swap lines in fstab that do
  nothing at boot, and they stay, too.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.swap_target_masked, at: [m1]}
  - {fault: apiserver.rejected_clients, at: [m1]}
  - {fault: host.reboot_required, at: [w1]}
  - {fault: kubelet.stopped_with_swap, at: [w1]}
settings: # a unit test compares them with extras/checks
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
  kuberevive_checks_clients:
    - name: rejected_clients
      roles: [masters]
      log: kube-apiserver
      pattern: Unable to authenticate the request
      severity: info
      summary: the API server has rejected the credential of a client
      advice: find the client in the audit log, and give it a new token or certificate
finds:
  kubelet.down: [w1]
  site.reboot_required: [w1]
  site.rejected_clients: [m1]
evidence:
  site.reboot_required: libc6
  site.rejected_clients: Unable to authenticate the request
follows: ["node.*"]
steps:
  kubelet_start: [w1]
leaves:
  site.reboot_required: [w1]
  site.rejected_clients: [m1]
prove:
  - {at: w1, sh: 'grep -q ^/swap.img /etc/fstab && grep -q ^/swap.img /proc/swaps'}
  - {at: m1, sh: 'grep -q ^/old.img /etc/fstab && grep -q ^/spare.img /etc/fstab'}
