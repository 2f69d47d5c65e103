---
says: >-
  No add-on crashes, but the Service of DNS selects no pod, kube-proxy no node, and a stray CNI file shadows the right one. Each edit is
  named, and reverted with consent.
profile: v1.31
topology: 1+1
breaks:
  - {fault: addon.objects_edited}
allow: [object.change=service/kube-system/kube-dns, object.change=daemonset/kube-system/kube-proxy, config.revert]
canary: repair
finds:
  addon.dns_broken: [m1]
  addon.proxy_broken: [m1]
  network.config_wrong: [w1]
evidence:
  addon.proxy_broken: '"pool": "blue"'
follows: [node.pod_network_broken]
steps:
  object_change: [m1]
  network_revert: [w1]
prove:
  - {at: w1, sh: "[ ! -e /etc/cni/net.d/05-test.conflist ]"}
