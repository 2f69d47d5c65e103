says: >-
  Two nodes have lost their kubelet's configuration. When the repair begins, the disk below kubelet's directory stops answering on one of
  them: what writes there hangs, and cannot even be killed. That costs this node its own step, and the other one nothing.
profile: current
playbook: repair-kubelet
breaks:
  - {fault: kubelet.directory_on_own_disk}
  - {fault: kubelet.config_missing, at: [m2, w1]}
meanwhile:
  - {at: w1, when: "true", sh: fsfreeze -f /var/lib/kubelet}
finds:
  kubelet.config_missing: [m2, w1]
follows: ["node.*", kubelet.down]
steps:
  kubelet_config: [m2, w1]
also:
  kubelet_start: [m2, w1]
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
fails:
  kubelet_config: [w1]
  kubelet_start: [w1] # it is tried, for the step before it might have stopped the kubelet
ends: refused # a node is left that only its storage can bring back
prove:
  - {at: m2, sh: systemctl is-active kubelet}
