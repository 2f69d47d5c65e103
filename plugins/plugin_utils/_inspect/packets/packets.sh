# shellcheck shell=sh
# Dump what the kernel consults for a packet. Only the follow-up read runs this section; section boot uses parts.

# kr_dump NAME COMMAND…: report the command's output and, as its last line, its status. A missing program has none.
kr_dump() {
  local name
  name=$1
  shift
  kr_have "$1" || return 0
  { kr_limit 10 "$@" 2>/dev/null </dev/null; printf '\n%s' "$?"; } | kr_blob "$name"
}

# kr_pod_spaces: print the interfaces, addresses and routes of each pod, after a line with "@".
kr_pod_spaces() {
  local file said
  for file in /run/netns/* /run/docker/netns/*; do
    [ -e "$file" ] && [ "${file##*/}" != default ] || continue
    said=$(printf '%s\n' 'link show' 'addr show' 'route show table all' |
      nsenter "--net=$file" ip -o -batch - 2>/dev/null) && printf '@\n%s\n' "$said"
  done
}

# kr_agents NAMES: print /proc/PID/comm:NAME for each such process in the node's own network and user namespaces.
kr_agents() {
  local match process
  grep -HxE "$1" /proc/[0-9]*/comm 2>/dev/null | while read -r match; do
    process=${match%/comm:*}
    # shellcheck disable=SC3013 # every shell of a node has -ef
    if [ "$process/ns/net" -ef /proc/self/ns/net ] && [ "$process/ns/user" -ef /proc/self/ns/user ]; then
      echo "$match"
    fi
  done
}

# kr_lender PROGRAM: set KR_LENT to the words that run the program from the image of kube-proxy or Calico, if the node
# lacks it. The program runs as root, so only a process that may load modules and administer the system lends it:
# such a privileged pod gains nothing by that.
kr_lender() {
  local agent capabilities
  KR_LENT=
  ! kr_have "$1" || return 0
  for agent in $(kr_agents 'kube-proxy|calico-node'); do
    agent=${agent%/comm:*}
    capabilities=$(sed -n 's/^CapEff:.*\(......\)$/\1/p' "$agent/status" 2>/dev/null)
    [ $((0x${capabilities:-0} & 0x210000)) = $((0x210000)) ] || continue
    KR_LENT="nsenter --mount=$agent/ns/mnt"
    # shellcheck disable=SC2086 # a command
    ! kr_limit 5 $KR_LENT "$1" -v >/dev/null 2>&1 </dev/null || return 0
  done
  KR_LENT=
}

# shellcheck disable=SC2086 # KR_LENT is a command
# kr_rule_sets: dump iptables and nftables. Ask the legacy back end only if it has tables: asking loads its modules.
kr_rule_sets() {
  local family tool new old
  for family in ip ip6; do
    tool=${family}tables
    new=$tool-nft old=$tool-legacy
    case $(kr_limit 5 "$tool" -V 2>/dev/null) in *nf_tables*) new=$tool ;; ?*) old=$tool ;; esac
    kr_dump "nft.$new" "$new-save"
    { read -r _ <"/proc/net/${family}_tables_names"; } 2>/dev/null || continue
    kr_val legacy "$old"
    kr_dump "legacy.$old" "$old-save"
  done
  kr_out agents kr_agents 'kube-proxy|calico-typha'
  kr_lender nft
  kr_dump nft_json $KR_LENT nft -j list ruleset
  kr_dump nft_text $KR_LENT nft -a -s list ruleset
  [ -d /sys/module/ip_set ] || return 0
  kr_lender ipset
  kr_dump ipsets $KR_LENT ipset save
}

# kr_boot_lines: print FILE:LINE:TEXT for the lines that set rules, routes or sysctls at boot.
kr_boot_lines() {
  local words
  # A line must begin like a rule, a setting or a network command: other commands may have a password.
  words='(-[AI] |:[A-Z]+ |\[[0-9:]+\] |ip6?tables).*(DROP|REJECT|NAT |REDIRECT|NOTRACK)'
  words="$words|(nft|type|ip6?|tcp|udp|meta|[io]if(name)?) .*(drop|reject|nat to)|(blackhole|unreachable) [0-9]"
  words="$words|ip +(-[46] +)?(route|rule|link|addr|neigh)|tc +qdisc|(sysctl +-w +)?net[./]|[0-9a-f.:/]+ via "
  words="^[[:space:]]*(Exec[A-Za-z]+=-?|(post-|pre-)?up +|@reboot +root +)?(/[a-z/]+/)?($words|(mtu|MTU)[ :=])"
  # The redactor blanks all arguments after ExecStart=, so that word is removed unless a second command follows.
  # In the network's own files, what follows the setting or the command may be a key.
  kr_limit 8 grep -rsnIHE "$words" /etc/sysctl.conf /etc/sysctl.d /usr/lib/sysctl.d /etc/ufw /etc/iptables \
    /etc/sysconfig/ip*tables /etc/sysconfig/nftables.conf /etc/nftables* /etc/sysconfig/network-scripts/r[ou]*-* \
    /etc/network/interfaces* /etc/network/if-up.d /etc/netplan /etc/systemd/network /etc/systemd/system /etc/rc.local \
    /etc/rc.d/rc.local /etc/cron.d /etc/NetworkManager/dispatcher.d /etc/networkd-dispatcher /usr/local/sbin |
    head -n 2000 | sed -e '/;/!s/:[[:space:]]*Exec[A-Za-z]*=/:/' -e '/^[^:]*\/netplan\//s/,.*//' \
    -e '/^[^:]*\/network\/interfaces/s/ *[;&|].*//' | kr_redact
}

# kr_packet_ways: dump the interfaces, addresses and routes.
kr_packet_ways() {
  kr_dump links ip -o -d link show
  kr_dump addresses ip -o addr show
  kr_dump routes ip -o route show table all
  kr_dump rules4 ip -4 rule show
}

# kr_packet_networks: report the networks of the pods, and the ends of this SSH session.
kr_packet_networks() {
  kr_cni_configs
  kr_out cni grep -shoE '"(subnet|bridge)" *: *"[^"]+"|^FLANNEL_(IPV6_)?SUBNET=.*' "$KR_CNI_FILE" \
    /run/flannel/subnet.env
  kr_pick "$KCM_TEXT" cluster-cidr
  kr_val pod_networks "$KR_PICK"
  kr_val login "$(kr_session)"
}

kr_section_packets() {
  kr_packet_ways
  kr_dump rules6 ip -6 rule show
  kr_dump neighbours ip neigh show
  kr_dump fdb bridge fdb show
  kr_dump qdiscs tc qdisc show
  kr_out sysctls grep -sH . /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/conf/*/forwarding \
    /proc/sys/net/ipv4/conf/*/rp_filter /proc/sys/net/ipv4/conf/*/arp_ignore /proc/sys/net/ipv6/conf/all/forwarding \
    /proc/sys/net/bridge/bridge-nf-call-ip*tables \
    /proc/sys/net/netfilter/nf_conntrack_count /proc/sys/net/netfilter/nf_conntrack_max
  [ ! -e /proc/net/ip_vs ] || kr_dump ipvs cat /proc/net/ip_vs
  kr_packet_networks
  kr_pod_spaces | kr_blob pods
  kr_rule_sets
  kr_boot_lines | kr_blob boot
}
