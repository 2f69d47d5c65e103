---
like: vm-firewalld
says: >-
  nftables.service has loaded rules that allow only SSH, and has flushed those of kube-proxy. With one consent, the rules allow what
  the cluster needs, also after a power cut. Pods gain no other port of a node, and the site's rule is named and still holds.
breaks:
  - {fault: network.nftables_enabled}
