---
minor_changes:
  - >-
    network - a failed connection is followed through the interfaces, routes, sysctls, tunnels and firewall rules of both nodes
    (``network.packets_lost``, ``network.service_rules_missing``). The repair ``packet_path`` opens the path with the consent
    ``network.open_path``.
  - network - ``firewall_open`` also opens the UDP port of the network plugin's VXLAN or Geneve tunnel.
