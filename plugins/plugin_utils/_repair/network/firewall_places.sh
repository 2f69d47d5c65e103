# shellcheck shell=sh
# Find the places where a firewall may close a port of this node, also if the controller could not read its rules.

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

# Both print the rules of a chain in the table kr_table of the family kr_family.
kr_iptables_rules() { kr_limit 20 iptables -w -t "$kr_table" -S "$1"; }
kr_nft_rules() { kr_limit 20 nft list chain "$kr_family" "$kr_table" "$1"; }

kr_iptables_place() {
  ! kr_reaches_refusal kr_iptables_rules '^-P INPUT DROP|-j (DROP|REJECT)( |$)' INPUT || echo "iptables $kr_table"
}

# kr_nft_place CHAIN: leave the chain to iptables, unless that cannot read it or is the legacy one.
kr_nft_place() {
  if [ "$kr_family $1" = 'ip INPUT' ] && kr_limit 20 iptables -V 2>/dev/null | grep -q nf_tables &&
    kr_iptables_rules INPUT >/dev/null 2>&1; then
    [ "$kr_table" = filter ] || kr_iptables_place
  elif kr_reaches_refusal kr_nft_rules 'policy drop|[[:space:]](drop|reject)([[:space:],]|$)' "$1"; then
    echo "nft $kr_family $kr_table $1"
  fi
}

# kr_firewall_places: print a line "TOOL PLACE" for each zone, table or chain. The default zone filters the interfaces
# without a zone. Nodes do not connect through Docker's bridge.
kr_firewall_places() {
  if kr_have firewall-cmd && kr_limit 20 firewall-cmd -q --state 2>/dev/null; then
    { kr_limit 20 firewall-cmd --get-active-zones; kr_limit 20 firewall-cmd --get-default-zone; } |
      awk '/^[^ \t]/ && $1 !~ /^(docker|trusted)$/ && !seen[$1]++ { print "firewall-cmd", $1 }'
  elif kr_have ufw && kr_limit 20 env LC_ALL=C ufw status 2>/dev/null | grep -q '^Status: active'; then
    echo 'ufw input'
  else
    kr_table=filter
    kr_iptables_place
    kr_limit 20 nft list chains 2>/dev/null | awk '
      $1 == "table" { table = $2 " " $3 }
      $1 == "chain" { chain = $2 }
      /type filter hook input/ && table ~ /^(inet|ip) [A-Za-z0-9_.\/-]+$/ { print table, chain }' |
      while read -r kr_family kr_table kr_chain; do kr_nft_place "$kr_chain" </dev/null; done
  fi
}
