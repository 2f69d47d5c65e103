"""Scripts that give the nodes of namespaces.py the rules and routes of Calico, and of kube-proxy in nftables mode.

They are short, and written from the documented behaviour of these programs. N is the node's number, O the other's.
"""

__all__ = ["CALICO", "CALICO_BGP", "CALICO_VXLAN", "NFTABLES_MODE", "OLD_IPTABLES"]

# Routed pods, the dispatch by interface, the check of sources, and masquerading by sets.
CALICO = """
ip link del cni0
echo '"type": "calico"' >/run/etc/cni/net.d/a.conflist
for p in 2 3; do
  printf '%s\\n' "link set veth$p down" "link set veth$p name cali$p address ee:ee:ee:ee:ee:ee up" \
    "route add 10.244.$N.$p dev cali$p" | ip -batch -
  printf '%s\\n' 'addr flush eth0' "addr add 10.244.$N.$p/32 dev eth0" \
    'route add default via 169.254.1.1 dev eth0 onlink' \
    'neigh add 169.254.1.1 dev eth0 lladdr ee:ee:ee:ee:ee:ee' | ip -n 10.244.$N.$p -batch -
done
printf '%s\\n' 'create pools hash:net' 'add pools 10.244.0.0/16' 'create peers hash:net' "add peers 10.0.0.$O" |
  ipset restore
echo '*raw
:cali-PREROUTING -
-A PREROUTING -j cali-PREROUTING
-A cali-PREROUTING -i cali+ -j MARK --or-mark 0x40000
-A cali-PREROUTING -m mark --mark 0x40000/0x40000 -m rpfilter --validmark --invert -j DROP
COMMIT
*nat
:cali-nat-outgoing -
-A POSTROUTING -j cali-nat-outgoing
-A cali-nat-outgoing -m set --match-set pools src -m set ! --match-set pools dst -j MASQUERADE
COMMIT
*filter
:cali-INPUT -
:cali-FORWARD -
:cali-to-wl-dispatch -
:cali-tw-any -
-I INPUT -j cali-INPUT
-I FORWARD -j cali-FORWARD
-A cali-INPUT -p udp -m multiport --dports 4789 -m set --match-set peers src -j ACCEPT
-A cali-INPUT -p udp --dport 4789 -m comment --comment "Drop IPv4 VXLAN packets from non-allowed hosts" -j DROP
-A cali-INPUT -m comment --comment "Host endpoint policy accepted packet." -m mark --mark 0x10000/0x10000 -j ACCEPT
-A cali-FORWARD -o cali+ -j cali-to-wl-dispatch
-A cali-to-wl-dispatch -o cali2 -g cali-tw-any
-A cali-to-wl-dispatch -o cali3 -g cali-tw-any
-A cali-to-wl-dispatch -m comment --comment "Unknown interface" -j DROP
-A cali-tw-any -j MARK --or-mark 0x10000
COMMIT' | iptables-restore --noflush
"""
CALICO_VXLAN = f"""{CALICO}
ip link add vxlan.calico address 02:00:00:00:00:0$N up type vxlan id 4096 dstport 4789 dev eth0 nolearning
printf '%s\\n' "addr add 10.244.$N.0/32 dev vxlan.calico" "route add blackhole 10.244.$N.0/24 proto 80" \
  "route replace 10.244.$O.0/24 via 10.244.$O.0 dev vxlan.calico onlink" \
  "neigh add 10.244.$O.0 dev vxlan.calico lladdr 02:00:00:00:00:0$O" | ip -batch -
bridge fdb add 02:00:00:00:00:0$O dev vxlan.calico dst 10.0.0.$O
"""
CALICO_BGP = f"""{CALICO}
ip route add blackhole 10.244.$N.0/24 proto bird
ip route replace 10.244.$O.0/24 via 10.0.0.$O proto bird
"""
# Both backends of DNS are on the node a.
NFTABLES_MODE = """
nft 'flush ruleset
table ip kube-proxy {
  set seen { type ipv4_addr; flags dynamic,timeout; timeout 3h; }
  chain api { update @seen { ip saddr }; meta l4proto tcp dnat to 10.0.0.1:6443; }
  chain dns {
    ip saddr != 10.244.0.0/16 meta mark set meta mark | 0x4000
    meta l4proto tcp dnat ip addr . port to numgen random mod 2 map { 0 : 10.244.1.2 . 80, 1 : 10.244.1.2 . 81 }
  }
  map served {
    type ipv4_addr . inet_proto . inet_service : verdict
    elements = { 10.96.0.1 . tcp . 443 : goto api, 10.96.0.10 . tcp . 53 : goto dns }
  }
  map empty { type ipv4_addr . inet_proto . inet_service : verdict; }
  chain services { ip daddr . meta l4proto . th dport vmap @served; }
  chain service-endpoints-check { ip daddr . meta l4proto . th dport vmap @empty; }
  chain nat-prerouting { type nat hook prerouting priority -100; jump services; }
  chain nat-output { type nat hook output priority -100; jump services; }
  chain filter-forward { type filter hook forward priority 0; ct state new jump service-endpoints-check; }
  chain nat-postrouting {
    type nat hook postrouting priority 100; meta mark & 0x4000 != 0 meta mark set meta mark ^ 0x4000 masquerade
  }
}'
"""
# Prints the rules of a newer version as iptables-save 1.8.7 does.
OLD_IPTABLES = """
mkdir -p /run/bin
cat >/run/bin/iptables-save <<E
#!/bin/sh
$(command -v iptables-save) |
  sed -E 's/ v1[.0-9]+ .nf_tables./ v1.8.7/; s/ -m mark( !)? --mark [^ ]+//; s/ -m (tcp|udp) --[sd]port [^ ]+//'
E
chmod +x /run/bin/iptables-save
"""
