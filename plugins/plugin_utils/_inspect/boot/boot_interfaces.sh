# shellcheck shell=sh
# Part of section boot: the files of the network's managers, and what the managers' own programs say about them. These
# files have the keys of tunnels, wireless networks and 802.1X, so only known settings with plain values leave the node.

# Print the settings that the controller evaluates as rows, and nothing for those that cannot cut a node off. Any other
# line is the row "?", or "KEY=?" if only its value is not plain.
# guard:            awk -v form=networkd "$KR_BOOT_KNOWN" FILE
# leaves the node:  [Network]\nAddress = 10.0.0.2/24
# stays:            [WireGuard]\nPrivateKey=hunter2\n[hunter2]\nName=hunter2
# stays:            [Network]\nAddress=10.0.0.2/24 PrivateKey=hunter2\nhunter2=\nGateway=10.0.0.1 # hunter2
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_KNOWN='
  function row(text) { printf "%s\t%d\t%s\n", FILENAME, FNR, substr(text, 1, 500) }
  function learn(name, titles, of_names, of_numbers, others) {
    sections[name] = "^.(" titles ").$"; named[name] = "^(" of_names ")$"; numbered[name] = "^(" of_numbers ")$"
    harmless[name] = "^(" others ")$"
  }
  function commands(text,   part, parts, i) {
    gsub(/[0-9]?>&[0-9]|[0-9&]?> *\/dev\/null/, "", text); parts = split(text, part, /[;&|]+/)
    for (i = 1; i <= parts; i++) {
      sub(/^ *([\/a-z]*\/)?/, "", part[i]); sub(/ +$/, "", part[i])
      if (part[i] ~ /^(ip (-[46] )?(r|ro|route|a|addr|address)|route( -A inet6| -6)?) (add|replace) / &&
        part[i] ~ /^[A-Za-z0-9_.:\/$ -]+$/) row("up=" part[i])
      else if (part[i] !~ /^(true|:)?$/) row("up=?")
    }
  }
  BEGIN {
    learn("networkd", "Match|Link|Network|Address|Route|DHCP(v[46])?|IPv6AcceptRA",
      "(Original)?Name|Type|Kind|Driver|Path|Host|Virtualization|DHCP|Unmanaged|ActivationPolicy|Table",
      "(Permanent)?MACAddress|Address|Gateway|Destination|Metric",
      "Description|Label|DNS.*|Domains|NTP|LLMNR|MulticastDNS|(Emit)?LLDP|LinkLocalAddressing|IPv6(AcceptRA|Priv.*)|" \
      "Required.*|ConfigureWithoutCarrier|KeepConfiguration|CriticalConnection|WakeOnLan|GatewayOn[Ll]ink|Scope|" \
      "RouteMetric|Use(DNS|NTP|MTU|Domains)")
    learn("keyfiles", "connection|ethernet|802-3-ethernet|ipv[46]|proxy", "type|interface-name|autoconnect|zone|method",
      "mac-address|autoconnect-priority|address(es)?[0-9]*|gateway|routes?[0-9]+(_options)?",
      "id|uuid|timestamp|dns.*|ignore-auto-dns|may-fail|addr-gen-mode|ip6-privacy|route-metric|wake-on-lan")
    learn("ifcfg", "", "DEVICE|TYPE|ZONE|ONBOOT|BOOTPROTO|NM_CONTROLLED",
      "HWADDR|AUTOCONNECT_PRIORITY|(IPADDR|PREFIX|NETMASK|GATEWAY|ADDRESS|METRIC)[0-9]*|IPV6(ADDR.*|_DEFAULTGW)",
      "NAME|UUID|HOSTNAME|NETWORKING|NOZEROCONF|DNS[0-9]|DOMAIN|PEERDNS|USERCTL|PROXY_METHOD|BROWSER_ONLY|NETWORK|" \
      "BROADCAST|IPV[46]_FAILURE_FATAL|IPV6(INIT|_AUTOCONF|_DEFROUTE|_ADDR_GEN_MODE|_PRIVACY)")
    learn("ifupdown", "", "auto|allow-(auto|hotplug)|iface|source(-directory)?", "address|netmask|gateway|metric",
      "dns-.*|network|broadcast|(pre-|post-)?down")
  }
  FNR == 1 {
    own = form != "" ? form : FILENAME ~ /nmconnection$/ ? "keyfiles" : "networkd"
    is_known = is_shell = own ~ /^if/
  }
  { sub(/\r$/, ""); gsub(/[ \t]+/, " "); sub(/^ /, "") }
  is_shell { sub(/ #.*/, ""); gsub(/["\047]/, "") }
  { sub(/ $/, "") }
  /^([#;]|$)/ { next }
  !is_shell && /^\[/ { is_known = $0 ~ sections[own]; row(is_known ? $0 : "?"); next }
  !is_known { if (!seen[FILENAME]++) row("?"); next }
  own == "ifcfg" && /^(default|[0-9a-f.:\/]+) (via|dev) [A-Za-z0-9_.:\/ -]+$/ { row("up=ip route add " $0); next }
  {
    key = value = $0
    if (own == "ifupdown") { sub(/ .*/, "", key); sub(/^[^ ]* ?/, "", value) }
    else { sub(/ ?=.*/, "", key); sub(/^[^=]*=? ?/, "", value) }
  }
  key ~ harmless[own] || $0 ~ /^(DEFROUTE=yes|(permissions|mac-address-blacklist)=)$/ { next }
  key ~ /^(pre-|post-)?up$/ && is_shell { commands(value); next }
  key ~ named[own] { row(key "=" (value ~ /^[][A-Za-z0-9_.:\/*?!@ -]*$/ ? value : "?")); next }
  key ~ numbered[own] { row(key "=" (value ~ /^(table=|_dhcp4|_ipv6ra)?[0-9A-Fa-f.:\/,; -]*$/ ? value : "?")); next }
  { row("?") }'

# Print where a program has found an error, and its kind. The rest of the message quotes the file.
# guard:            awk -v program=netplan "$KR_BOOT_REJECTED" FILE
# leaves the node:  /run/etc/netplan/a.yaml:5:7: Error in network definition: expected mapping
# stays:            /run/etc/netplan/a.yaml:5:7: Error in network definition: unknown key hunter2\n  key: hunter2\n  ^
# stays:            Error: invalid key\nkey: /etc/hunter2:1: a
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_REJECTED='
  !path && match($0, /^(ifquery: )?\/[^ :]+:([0-9]+:)?/) {
    split(substr($0, 1, RLENGTH), place, /: ?/); at = $1 == "ifquery:"; path = place[at + 1]; number = place[at + 2]
    sub(/^.run/, "", path)
    kinds = "unknown (key|or no method)|expected [a-z]+|inconsistent indentation|tabs are not allowed|Invalid YAML|"
    kinds = kinds "missing .prefixlength|malformed address|invalid boolean|misplaced option|option with empty value"
    if (match($0, kinds)) kind = " (" substr($0, RSTART, RLENGTH) ")"
  }
  END { printf "%s\t%d\t%s rejects it%s\n", path ? path : "-", number, program, kind }'

# Run netplan's generator ($1) on a copy of its files, and print what it writes, with paths that begin with "run/". The
# copy is in a file system in memory that ends with this shell. That hides /run, so the generator, which would tell udev
# to reload, reaches no daemon. From 1.1 on, a boot skips faulty definitions; before, it configures nothing. Each
# address that the generator has written is also a row with the place of its origin.
# shellcheck disable=SC2016 # for the inner shell
KR_BOOT_NETPLAN='
  top=/run generator=$1 known=$2 rejected=$3
  shift 3
  cd "$top" && mount -n -t tmpfs -o mode=700 tmpfs "$top" || exit
  for file; do
    folder=${file%/netplan/*}
    folder=$top/${folder##*/}/netplan
    mkdir -p "$folder" && cp -L "${file#"$top"/}" "$folder" || exit
  done
  cd "$top" || exit
  "$generator" --root-dir "$top" >said 2>&1 || {
    [ $? = 1 ] || exit
    awk -v program=netplan "$rejected" said
    "$generator" --root-dir "$top" --ignore-errors >said 2>&1
  }
  for file in run/systemd/network/*.network run/systemd/network/*.link run/NetworkManager/system-connections/*; do
    [ ! -f "$file" ] || awk "$known" "$file"
  done | tee rows
  grep -oE "([0-9]+[.]){3}[0-9]+" rows | grep -HnowFf - "$@" | tr : "\t"
  printf "%s\t0\tdone\n" -'

kr_boot_netplan() {
  kr_boot_files /lib/netplan/*.yaml /etc/netplan/*.yaml /run/netplan/*.yaml
  # From 1.2 on, a program of its own writes the files of the managers.
  for kr_w in /usr/libexec/netplan/configure /usr/libexec/netplan/generate /lib/netplan/generate; do
    [ -n "$KR_FILES" ] && [ -x "$kr_w" ] || continue
    kr_boot_on "$KR_FILES" printf 'val\tfiles.netplan\t%s\n'
    kr_out rows.netplan kr_boot_quietly "$KR_FILES" kr_limit 15 unshare -mn --propagation private \
      sh -c "$KR_BOOT_NETPLAN" sh "$kr_w" "$KR_BOOT_KNOWN" "$KR_BOOT_REJECTED"
    break
  done
}

kr_boot_quietly() { kr_boot_on "$@" 2>/dev/null; }

# kr_boot_known FORM PATH…: report which of a manager's files exist, and their known settings.
kr_boot_known() {
  kr_topic=$1
  shift
  for kr_f in "$@"; do [ ! -e "$kr_f" ] || kr_val "files.$kr_topic" "$kr_f"; done
  kr_boot_files "$@"
  [ -z "$KR_FILES" ] || kr_out "rows.$kr_topic" kr_boot_on "$KR_FILES" awk -v form="$kr_topic" "$KR_BOOT_KNOWN"
}

# kr_boot_rejected: print the files that NetworkManager (from 1.40 on) and ifupdown reject. Neither asks a daemon.
kr_boot_rejected() {
  ! kr_have nmcli || for kr_f in /etc/NetworkManager/system-connections/*; do
    [ -f "$kr_f" ] || continue
    kr_limit 5 nmcli --offline connection modify connection.id test <"$kr_f" >/dev/null 2>&1
    [ $? != 1 ] || printf '%s\t0\tNetworkManager rejects it\n' "$kr_f"
  done
  [ -d /run/network ] && kr_have ifquery || return 0
  kr_said=$(kr_limit 10 ifquery --list 2>&1)
  case $kr_said in
    *'read interfaces file'*) printf '%s\n' "$kr_said" | awk -v program=ifupdown "$KR_BOOT_REJECTED" ;;
  esac
}

# Print the tests and the name in the rules of udev that name an interface. A rule may also run a command.
# guard:            awk "$KR_BOOT_UDEV" FILE
# leaves the node:  KERNEL=="eth0", NAME="lan0"
# stays:            KERNEL=="eth0", NAME="lan0", RUN+="/bin/login hunter2"
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_UDEV='
  !/^[ \t]*#/ && /(^|[ \t,])NAME:?="/ {
    for (out = ""; match($0, /(ATTRS?[{]address[}]==|KERNEL==|NAME:?=)"[^" ]*"/); $0 = substr($0, RSTART + RLENGTH))
      out = out " " substr($0, RSTART, RLENGTH)
    printf "%s\t%d\t%s\n", FILENAME, FNR, out
  }'

kr_boot_interfaces() {
  kr_boot_known networkd /etc/systemd/network/*.network /etc/systemd/network/*.network.d/*.conf \
    /etc/systemd/network/*.link /etc/systemd/network/*.netdev /usr/lib/systemd/network/*.network \
    /run/systemd/network/*.network
  kr_own=$KR_FILES
  kr_boot_known keyfiles /etc/NetworkManager/system-connections/*
  [ -z "$kr_own$KR_FILES" ] || kr_out rows.modes kr_boot_on "$kr_own$KR_FILES" stat -L -c "%n${TAB}0$TAB%a %U %G"
  kr_boot_known ifcfg /etc/sysconfig/network /etc/sysconfig/network-scripts/ifcfg-* \
    /etc/sysconfig/network-scripts/route-* /etc/sysconfig/network-scripts/route6-*
  kr_boot_known ifupdown /etc/network/interfaces /etc/network/interfaces.d/*
  kr_out rows.rejected kr_boot_rejected
  kr_boot_netplan
  kr_boot_files /etc/udev/rules.d/*.rules
  [ -z "$KR_FILES" ] || kr_out rows.udev kr_boot_on "$KR_FILES" awk "$KR_BOOT_UDEV"
  kr_boot_rows leases '^option (routers|(rfc3442-)?classless-static-routes) [0-9., ]+;$' \
    /var/lib/dhcp/dhclient*.leases /var/lib/dhclient/*.lease*
  # A directory changes when it loses a file.
  for kr_f in /etc/netplan /etc/systemd/network /etc/NetworkManager/system-connections /etc/sysconfig/network-scripts \
    /etc/network/interfaces.d; do KR_DATED=$KR_DATED$NL$kr_f; done
  ! kr_have systemctl ||
    kr_out rows.network_up kr_limit 8 systemctl show -p ActiveEnterTimestampMonotonic init.scope network.target
}
