# shellcheck shell=sh
# Asks this node's neighbours who answers for the addresses of load balancers, KR_ARG_ADDRESSES. Only reads.
# kube-proxy would catch a request to a port of the Service. So one to the discard port makes the kernel ask, by ARP or
# by neighbour discovery. Nothing is sent to an address outside the node's own subnets.
# Prints: address ADDRESS answered|silent|held|ipvs|routed|unknown
#         bgp ADDRESS:PORT|unknown
# Requires: addresses
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node

# kr_entry_is_decided ADDRESS DEVICE: set KR_ENTRY to the kernel's entry, and fail while the kernel still asks.
kr_entry_is_decided() {
  KR_ENTRY=$(ip neigh show to "$1" dev "$2" 2>/dev/null)
  case $KR_ENTRY in *INCOMPLETE* | *DELAY* | *PROBE*) return 1 ;; esac
}

# kr_ask_neighbours ADDRESS DEVICE: print answered, silent or unknown. The kernel verifies an old entry with the machine
# that had the address then, so only a second failure shows that nobody has it.
kr_ask_neighbours() {
  local host
  case $1 in *:*) host="[$1]" ;; *) host=$1 ;; esac
  for _ in 1 2; do
    kr_limit 4 curl -q -gs -m "$KR_FACTOR" --noproxy '*' -o /dev/null "http://$host:9/" </dev/null >/dev/null 2>&1 || :
    KR_ENTRY=
    kr_wait 12 "the neighbour table" kr_entry_is_decided "$1" "$2" >/dev/null || :
    case $KR_ENTRY in
      *REACHABLE*) echo answered; return ;;
      *FAILED*) ;;
      *) echo unknown; return ;;
    esac
  done
  echo silent
}

# kr_address_state ADDRESS: print what this node knows of the address. In its mode IPVS, kube-proxy gives the address to
# every node, whose kernel then asks nobody.
kr_address_state() {
  local route device
  route=$(ip -o route get "$1" 2>/dev/null) || route=
  case $route in
    local\ *)
      if ip -o address show to "$1" 2>/dev/null | grep -qv ' kube-ipvs0 '; then echo held; else echo ipvs; fi ;;
    *' via '* | broadcast\ * | multicast\ *) echo routed ;;
    *' dev '*)
      device=${route#* dev }
      kr_ask_neighbours "$1" "${device%% *}" ;;
    *) echo routed ;;
  esac
}

kr_bgp_peers() {
  local sessions
  if sessions=$(kr_limit 5 ss -tn state established '( sport = :179 or dport = :179 )' 2>/dev/null); then
    printf '%s\n' "$sessions" | awk '$1 ~ /^[0-9]+$/ { print "bgp " $4 }'
  else
    echo "bgp unknown"
  fi
}

kr_address_states() {
  local address
  for address; do
    printf 'address %s %s\n' "$address" "$(kr_address_state "$address")" &
  done
  wait
}

kr_have ip || kr_refuse no_ip "there is no program ip on this node"
kr_bgp_peers
# shellcheck disable=SC2086 # a list
(kr_address_states $KR_ARG_ADDRESSES)
