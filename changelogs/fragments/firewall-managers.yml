---
minor_changes:
  - network - with the consent ``network.open_firewall``, firewalld, ufw or nftables.service allows all that the cluster needs, also after a reboot.
  - network - ``firewall_open`` also opens the ports of BGP, Typha and WireGuard if the network plugin uses them.
bugfixes:
  - network - with IPVS, an exception in a firewall lets pods reach all Services, not only the two that were asked.
  - network - with IPVS, a firewall that lets pods reach only the ports of the API and of DNS is found.
  - network - a port of BGP or Typha that is closed between two nodes is named.
