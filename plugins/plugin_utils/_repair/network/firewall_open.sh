# shellcheck shell=sh
# Accept TCP connections from KR_ARG_SOURCES (IPv4 addresses) to KR_ARG_PORTS, with the tool that is in charge of this
# node's firewall, also after the next boot. Nothing is removed, flushed, stopped or restarted.
# KR_ARG_TUNNELS are UDP ports to open as well. KR_ARG_CLOSED has words SOURCE/PROTOCOL:PORT that are left out.
# Writes only: the rules that are read at boot.
# Needs: firewall_lib.sh
# Requires: ports sources
# Optional: tunnels closed
KR_LIST=$(printf %s "$KR_ARG_PORTS" | tr ' \n' ',,')
KR_UDP=$(printf %s "${KR_ARG_TUNNELS:-}" | tr ' \n' ',,')
# The words of KR_WANTED are SOURCE/PROTOCOL:PORTS, and those of KR_SETS are PROTOCOL:PORTS.
KR_WANTED=$(printf '%s\n' "${KR_ARG_CLOSED:-}" "$KR_ARG_SOURCES" | awk -v tcp="$KR_LIST" -v udp="$KR_UDP" '
  function show(protocol, list,    count, ports, i, j, left) {
    count = split(list, ports, ",")
    for (i = 1; i <= total; i++) {
      left = ""
      for (j = 1; j <= count; j++) if (!((sources[i] "/" protocol ":" ports[j]) in closed)) left = left "," ports[j]
      if (left != "") print sources[i] "/" protocol ":" substr(left, 2)
    }
  }
  { for (w = 1; w <= NF; w++) if (index($w, "/")) closed[$w]; else sources[++total] = $w }
  END { show("tcp", tcp); show("udp", udp) }')
KR_SETS=$(printf '%s\n' "$KR_WANTED" | awk -F / '!seen[$2]++ { print $2 }')

# kr_opening WORD: set kr_from, kr_by and kr_to to the source, the protocol and the ports of a word of KR_WANTED.
kr_opening() {
  kr_from=${1%/*} kr_by=${1#*/} kr_to=${1#*:}
  kr_by=${kr_by%:*}
}

# kr_by_firewalld: open the ports in every active zone, and in the default zone, which filters interfaces without one.
# Skip the zone of Docker's bridge: nodes do not connect through it.
kr_by_firewalld() {
  kr_zones=$({ kr_limit 20 firewall-cmd --get-active-zones; kr_limit 20 firewall-cmd --get-default-zone; } |
    awk '/^[^ \t]/ && $1 !~ /^(docker|trusted)$/ && !seen[$1]++ { print $1 }')
  [ -n "$kr_zones" ] || kr_fail "firewalld has no zone that could have closed the ports"
  set --
  for kr_s in $KR_WANTED; do
    kr_opening "$kr_s"
    for kr_p in $(echo "$kr_to" | tr , ' '); do
      set -- "$@" "--add-rich-rule=rule family=ipv4 source address=$kr_from port port=$kr_p protocol=$kr_by accept"
    done
  done
  for kr_zone in $kr_zones; do
    kr_rich_rules '' "--zone=$kr_zone" "$@"
    kr_rich_rules --permanent "--zone=$kr_zone" "$@"
  done
}

kr_by_ufw() {
  for kr_s in $KR_WANTED; do
    kr_opening "$kr_s"
    kr_ufw_rule first allow proto "$kr_by" from "$kr_from" to any port "$kr_to" comment "$KR_COMMENT"
  done
}

# kr_rule WORD: print the iptables rule, in words that suit both a command and a rules file.
kr_rule() { kr_opening "$1"; echo "-s $kr_from/32 -p $kr_by -m multiport --dports $kr_to -j ACCEPT"; }

kr_by_iptables() {
  for kr_s in $KR_WANTED; do
    # shellcheck disable=SC2046 # words of a rule
    set -- $(kr_rule "$kr_s")
    ! kr_limit 20 iptables -w -C INPUT "$@" 2>/dev/null || continue
    kr_limit 20 iptables -w -I INPUT 1 "$@" || kr_fail "iptables rejected the rule for $kr_s"
    kr_on_close iptables -w -D INPUT "$@"
  done
  for kr_f in /etc/iptables/rules.v4 /etc/sysconfig/iptables; do
    [ -f "$kr_f" ] || continue
    kr_lasting=$kr_f
    kr_new=$(for kr_s in $KR_WANTED; do
      sed 's/^\[[0-9:]*\] //' "$kr_f" | grep -qxF -- "-A INPUT $(kr_rule "$kr_s")" || echo "-A INPUT $(kr_rule "$kr_s")"
    done)
    [ -n "$kr_new" ] || continue
    kr_backup "$kr_f"
    # Insert before the chain's first rule, or at the end of its table. If lines begin with counters, add counters.
    KR_NEW=$kr_new awk '
      /^\*/ { table = $0 }
      table == "*filter" && !done && (/^(\[[0-9]+:[0-9]+\] )?-A INPUT / || /^COMMIT/) {
        new = ENVIRON["KR_NEW"]
        if (/^\[/) { gsub(/\n/, "\n[0:0] ", new); new = "[0:0] " new }
        print new; done = 1
      }
      { print }' "$kr_f" | kr_put "$kr_f" "$(stat -L -c %a "$kr_f")" root:root || exit 4
    kr_file_on_close "$kr_f"
  done
  [ -n "${kr_lasting:-}" ] ||
    kr_passing "no file of rules is read at boot, so these rules last until the next boot"
}

# kr_reaches_refusal LIST PATTERN CHAIN: succeed if the chain, or one that it jumps to, has a rule with the pattern. The
# function LIST prints a chain's rules. Chains of Kubernetes and network plugins are left to their owners.
kr_reaches_refusal() {
  kr_lister=$1 kr_pattern=$2 kr_passed=' '
  shift 2
  while [ $# -gt 0 ]; do
    kr_next=$1
    shift
    case $kr_passed in *" $kr_next "*) continue ;; esac
    kr_passed="$kr_passed$kr_next "
    # All firewalls drop invalid packets, which closes no port.
    kr_rules=$("$kr_lister" "$kr_next" 2>/dev/null | grep -vE 'ct state invalid|state INVALID -j')
    ! printf '%s\n' "$kr_rules" | grep -qE -- "$kr_pattern" || return 0
    # shellcheck disable=SC2046 # names of chains
    set -- "$@" $(printf '%s\n' "$kr_rules" | awk '
      { gsub(/[,}]/, " "); for (i = 1; i < NF; i++) if ($i ~ /^(-j|-g|jump|goto)$/) print $(i + 1) }' |
      grep -E '^[A-Za-z0-9_.-]+$' | grep -vE '^(ACCEPT|LOG|MARK|RETURN)$|^(KUBE-|cali-|CILIUM_|WEAVE|FLANNEL-|ANTREA-)')
  done
  return 1
}

kr_iptables_rules() { kr_limit 20 iptables -w -S "$1"; }

# kr_closes: succeed if iptables refuses connections to this node. Set kr_its to the nftables chain that iptables
# manages, if any: iptables may be unable to read a chain that nft wrote, and legacy iptables has chains of its own.
kr_closes() {
  kr_iptables_rules INPUT >/dev/null 2>&1 || return 1
  case $(kr_limit 20 iptables -V 2>/dev/null) in *nf_tables*) kr_its=ip:filter:INPUT ;; esac
  kr_reaches_refusal kr_iptables_rules '^-P INPUT DROP|-j (DROP|REJECT)( |$)' INPUT
}

# kr_base_chains: print FAMILY:TABLE:CHAIN for each nftables filter chain on the input hook.
kr_base_chains() {
  ! kr_have nft || kr_limit 20 nft list chains 2>/dev/null | awk '
    $1 == "table" { table = $2 ":" $3 }
    $1 == "chain" { chain = $2 }
    /type filter hook input/ && table ~ /^(inet|ip):/ { print table ":" chain }'
}

# kr_closed_chains: print the base chains that refuse connections, except the chain that iptables manages.
kr_closed_chains() {
  for kr_chain in $(kr_base_chains); do
    [ "$kr_chain" != "$kr_its" ] || continue
    ! kr_reaches_refusal kr_rules_beside 'policy drop|[[:space:]](drop|reject)([[:space:],]|$)' "${kr_chain##*:}" ||
      echo "$kr_chain"
  done
}

# kr_rules_beside NAME: print the rules of the chain NAME in the table of kr_chain.
# shellcheck disable=SC2046 # two words
kr_rules_beside() { kr_limit 20 nft list chain $(printf %s "${kr_chain%:*}" | tr ':' ' ') "$1"; }

# kr_chain_words: print kr_chain as arguments for nft.
kr_chain_words() { printf %s "$kr_chain" | tr ':' ' '; }

# kr_nft_rule PROTOCOL:PORTS: set kr_new to the rule, and kr_mark to a comment that tells it from any other rule.
kr_nft_rule() {
  kr_new=$(printf '%s\n' "$KR_WANTED" | awk -F / -v set="$1" '$2 == set { printf "%s%s", comma, $1; comma = "," }')
  kr_new="ip saddr { $kr_new } ${1%:*} dport { ${1#*:} } accept"
  kr_sum=$(printf %s "$kr_new" | cksum)
  kr_mark="comment \"$KR_COMMENT ${kr_sum%% *}\""
}

# kr_by_nftables: insert the rules first in each closed chain.
kr_by_nftables() {
  for kr_chain in $kr_chains; do
    for kr_set in $KR_SETS; do
      kr_nft_rule "$kr_set"
      # shellcheck disable=SC2046 # three words
      kr_nft_add insert rule $(kr_chain_words) "$kr_new $kr_mark"
    done
  done
  kr_nftables_lasting
}

kr_tools='' kr_chains='' kr_its=''
if kr_have firewall-cmd && kr_limit 20 firewall-cmd -q --state 2>/dev/null; then kr_tools=firewalld
elif kr_have ufw && kr_limit 20 ufw status 2>/dev/null | grep -q '^Status: active'; then kr_tools=ufw
else
  if kr_have iptables && kr_closes; then kr_tools=iptables; fi
  kr_chains=$(kr_closed_chains)
  [ -z "$kr_chains" ] || kr_tools="$kr_tools nftables"
fi
[ -n "$kr_tools" ] || kr_refuse no_firewall "neither firewalld, ufw, iptables nor nftables closes a port of this node: \
allow TCP ports $KR_LIST from the other nodes in the firewalls or security groups between them, and check the routes \
and the host policies of the network plugin"
kr_no_obstacle
for kr_tool in $kr_tools; do
  "kr_by_$kr_tool"
  [ "$kr_tool" != nftables ] || kr_tool="nftables, $(printf %s "$kr_chains" | tr ':\n' ' ,')"
  kr_journal "$kr_tool: ports $KR_LIST${KR_UDP:+ and UDP $KR_UDP} opened"
  kr_did "opened ports $KR_LIST${KR_UDP:+ and UDP $KR_UDP} for the nodes that need them ($kr_tool)"
done
