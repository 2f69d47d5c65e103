"""What a kernel consults for a packet: interfaces, routes, sysctls, and the rules of iptables and nftables."""
