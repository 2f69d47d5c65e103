---
says: Flannel was deleted, but its CNI file was not. After a reboot no pod gets a network; the file is named, and nothing is changed.
profile: v1.31
layout: flannel
topology: 1+1
breaks:
  - {fault: network.plugin_removed}
settle: 90 # the control plane must be back, and the kubelets must have tried twice
finds:
  network.plugin_removed: [m1, w1]
evidence:
  network.plugin_removed: no DaemonSet runs flannel
follows: [kubelet.pods_stuck, addon.not_ready, "node.*"]
ends: refused
