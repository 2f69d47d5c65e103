---
says: The worker has no pod of NodeLocal DNS. That node is named, and neither its kubelet nor the cache of another node is blamed.
profile: v1.31
layout: nodelocaldns
topology: 1+1
breaks:
  - {fault: addon.cache_on_some_nodes}
finds:
  network.dns_cache_missing: [w1]
leaves:
  network.dns_cache_missing: [w1]
ends: refused
