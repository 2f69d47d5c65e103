---
like: vm-firewalld
says: >-
  ufw was turned on with its defaults, which drop routed packets, too. With one consent, it allows what the cluster needs, also after a
  power cut. Pods gain no other port of a node, and the site's rule is named and still holds.
breaks:
  - {fault: network.ufw_enabled}
settle: 15
