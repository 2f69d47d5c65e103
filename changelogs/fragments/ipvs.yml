---
minor_changes:
  - network - a node whose pods ask NodeLocal DNS, but that has no such cache, is named (``network.dns_cache_missing``). So is a deleted
    DaemonSet of the cache.
  - lab - the layouts ``ipvs``, ``nftables`` and ``nodelocaldns`` have those modes of kube-proxy, and NodeLocal DNS.
