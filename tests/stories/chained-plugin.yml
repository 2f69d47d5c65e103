---
says: Pods get no sandbox, because a plugin that a mesh has chained fails. The plugin is named, and stays in the file despite the consent.
profile: v1.31
topology: 1+1
breaks:
  - {fault: kubelet.network_plugin_chained}
settle: 75
allow: [config.revert, network.replace_pods]
finds:
  network.config_wrong: [w1]
evidence:
  network.config_wrong: repair mesh-cni on this node
follows: [kubelet.pods_stuck]
ends: refused
prove:
  - {at: w1, sh: grep -q mesh-cni /etc/cni/net.d/10-lab.conflist}
