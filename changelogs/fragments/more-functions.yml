---
minor_changes:
  - network - large packets between pods of two nodes are tested. The finding ``node.large_packets_lost`` names the size that
    passes, and its cause names the rule or the interface.
  - network - existing NodePorts are tried from another node (``node.node_port_closed``), and the forwarders of CoreDNS are
    asked (``addon.dns_forwarders_failing``, a warning).
  - report - a repair ends with the number of ready workloads, and the reason of each one that is not ready (``workloads`` in ``report.json``).
bugfixes:
  - addons - a team's own workload that is called coredns is no longer taken for the cluster's DNS.
