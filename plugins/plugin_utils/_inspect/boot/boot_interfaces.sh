# shellcheck shell=sh
# Part of section boot: when the files of the network's managers changed, which addresses they name, and what the
# managers' own programs say about them. These files have the keys of tunnels, wireless networks and 802.1X.

# Print as rows the IP addresses in a file, except those of name and time servers, and the few settings that bind an
# interface to a zone of firewalld or keep it down. The word before an address tells whether an interface gets it; all
# others, such as gateways, are printed as other=ADDRESS. A line ends at a word that may announce a secret.
# for=NAME begins the part of a file that is about this interface. With matched=yes, it may be about another one.
# guard:            awk "$KR_BOOT_ADDRESSES" FILE
# leaves the node:  10.0.0.2
# stays:            [WireGuard]\nPrivateKey=hunter2\n[hunter2]\nName=hunter2
# stays:            Address=10.0.0.2/24 PrivateKey=hunter2\npsk=10.0.0.1-hunter2\nzone=a hunter2\nDEVICE=a # hunter2
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_ADDRESSES='
  function row(text) { printf "%s\t%d\t%s\n", FILENAME, FNR, text }
  function begin_part(name) { row("for=" (name ~ /^[][A-Za-z0-9_.:*?!-]+$/ ? name : "*")) }
  FNR == 1 { section = ""; depth = 0 }
  { sub(/(^|[ \t])#.*|\r$/, ""); gsub(/["\047]/, ""); indent = match($0, /[^ \t]/) }
  { sub(/^[ \t]+/, ""); sub(/[ \t]+$/, "") }
  /^[[]/ { section = $0 }
  section == "[Match]" && /^Name *=/ {
    names = $0; sub(/^Name *= */, "", names); count = split(names, words, " ")
    for (n = 1; n <= count; n++) begin_part(words[n])
  }
  $1 == "iface" { begin_part($2) }
  # In netplan, depth is the indentation of the interfaces in a list of them, and -1 before the first one.
  depth < 0 && indent { depth = indent }
  depth > 0 && indent && indent < depth { depth = 0; begin_part("*") }
  depth > 0 && indent == depth { begin_part($1 ~ /:$/ ? substr($1, 1, length($1) - 1) : "*") }
  /^(ethernets|bonds|bridges|vlans):$/ { depth = -1 }
  /(^|[ {,])match:/ || $1 == "mapping" { row("matched=yes") }
  /^(;|dns|DNS|NTP|label:|lifetime:)/ { next }
  /^(interface-name|zone|autoconnect|DEVICE|ZONE|ONBOOT|BOOTPROTO)=[A-Za-z0-9_.:-]+$/ { row($0); next }
  function is_address(word) {
    if (word ~ /^[0-9]+[.][0-9]+[.][0-9]+[.][0-9]+$/) return word !~ /[0-9][0-9][0-9][0-9]/
    return word ~ /^[23f][0-9a-f][0-9a-f][0-9a-f]:[0-9a-f]*:[0-9a-f:]*$/
  }
  function is_given(has_prefix) {
    if (key == "Address" || key == "addresses:") return has_prefix
    if (key ~ /^(address(es)?[0-9]*|IPADDR[0-9]*|IPV6ADDR(_SECONDARIES)?)$/) return has_prefix || !since_key
    return is_command()
  }
  function is_command() {
    return key_before == "ifconfig" || (key_before ~ /^a(ddr(ess)?)?$/ && key ~ /^(add|replace)$/)
  }
  FNR == 1 { key = "" }
  {
    count = split($0, words, /[^A-Za-z0-9_.:+-]+/)
    for (n = 1; n <= count; n++) {
      word = tolower(words[n])
      if (is_address(word)) {
        if (is_given(index($0, words[n] "/"))) {
          row(word)
          if (is_command()) row("matched=yes")
        } else if (key != "addresses:" || list_of != "nameservers:") row("other=" word)
        since_key++
      } else if (word ~ /^[a-z]/) {
        key_before = key; key = words[n]; since_key = 0
        if (word == "nameservers:") parent = word
        if (word == "addresses:") { list_of = parent; parent = "" }
        if (word ~ /psk|pass|key|secret|token/) break
      }
    }
  }'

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

# Run netplan's generator ($1) on a copy of its files, and print its error. The copy is in a file system in memory that
# ends with this shell. That hides /run, so the generator, which would tell udev to reload, reaches no daemon.
# shellcheck disable=SC2016 # for the inner shell
KR_BOOT_NETPLAN='
  top=/run generator=$1 rejected=$2
  shift 2
  cd "$top" && mount -n -t tmpfs -o mode=700 tmpfs "$top" || exit
  for file; do
    folder=${file%/netplan/*}
    folder=$top/${folder##*/}/netplan
    mkdir -p "$folder" && cp -L "${file#"$top"/}" "$folder" || exit
  done
  cd "$top" || exit
  "$generator" --root-dir "$top" >said 2>&1
  [ $? != 1 ] || awk -v program=netplan "$rejected" said'

# kr_boot_netplan FILES: print the error that netplan finds in this list of files.
kr_boot_netplan() {
  local program
  [ -n "$1" ] || return 0
  # From 1.2 on, a program of its own writes the files of the managers.
  for program in /usr/libexec/netplan/configure /usr/libexec/netplan/generate /lib/netplan/generate; do
    [ -x "$program" ] || continue
    kr_boot_on "$1" kr_limit 15 unshare -mn --propagation private \
      sh -c "$KR_BOOT_NETPLAN" sh "$program" "$KR_BOOT_REJECTED" 2>/dev/null
    return 0
  done
}

# kr_boot_addresses TOPIC PATH…: report which of a manager's files exist, and the addresses in them. Sets KR_FILES.
kr_boot_addresses() {
  local topic path
  topic=$1
  shift
  for path in "$@"; do [ ! -f "$path" ] || kr_val "files.$topic" "$path"; done
  kr_boot_files "$@"
  [ -z "$KR_FILES" ] || kr_out "rows.$topic" kr_boot_on "$KR_FILES" awk "$KR_BOOT_ADDRESSES"
}

# kr_boot_rejected FILES: print the errors of netplan, which has these files, of NetworkManager (from 1.40 on) and of
# ifupdown. None asks a daemon.
kr_boot_rejected() {
  local path said
  kr_boot_netplan "$1"
  ! kr_have nmcli || for path in /etc/NetworkManager/system-connections/*; do
    [ -f "$path" ] || continue
    kr_limit 5 nmcli --offline connection modify connection.id test <"$path" >/dev/null 2>&1
    [ $? != 1 ] || printf '%s\t0\tNetworkManager rejects it\n' "$path"
  done
  [ -d /run/network ] && kr_have ifquery || return 0
  said=$(kr_limit 10 ifquery --list 2>&1)
  case $said in
    *'read interfaces file'*) printf '%s\n' "$said" | awk -v program=ifupdown "$KR_BOOT_REJECTED" ;;
  esac
}

# Print a row for each rule of udev that names an interface. A rule may also run a command, so its text stays.
KR_BOOT_UDEV='!/^[ \t]*#/ && /(^|[ \t,])NAME:?="/ { printf "%s\t%d\tNAME\n", FILENAME, FNR }'

kr_boot_interfaces() {
  local directory
  kr_boot_addresses networkd /etc/systemd/network/*.network /etc/systemd/network/*.d/*.conf \
    /etc/systemd/network/*.link /etc/systemd/network/*.netdev /usr/lib/systemd/network/*.network \
    /run/systemd/network/*.network
  kr_boot_addresses keyfiles /etc/NetworkManager/system-connections/*
  kr_boot_addresses ifcfg /etc/sysconfig/network /etc/sysconfig/network-scripts/ifcfg-* \
    /etc/sysconfig/network-scripts/route-* /etc/sysconfig/network-scripts/route6-*
  kr_boot_addresses ifupdown /etc/network/interfaces /etc/network/interfaces.d/*
  kr_boot_addresses netplan /lib/netplan/*.yaml /etc/netplan/*.yaml /run/netplan/*.yaml
  kr_out rows.rejected kr_boot_rejected "$KR_FILES"
  kr_boot_files /etc/udev/rules.d/*.rules
  [ -z "$KR_FILES" ] || kr_out rows.udev kr_boot_on "$KR_FILES" awk "$KR_BOOT_UDEV"
  kr_boot_rows leases '^option (routers|(rfc3442-)?classless-static-routes) [0-9., ]+;$' \
    /var/lib/dhcp/dhclient*.leases /var/lib/dhclient/*.lease*
  # A directory changes when it loses a file.
  for directory in /etc/netplan /etc/systemd/network /etc/NetworkManager/system-connections \
    /etc/sysconfig/network-scripts /etc/network/interfaces.d; do KR_DATED=$KR_DATED$NL$directory; done
  ! kr_have systemctl ||
    kr_out rows.network_up kr_limit 8 systemctl show -p ActiveEnterTimestampMonotonic init.scope network.target
}
