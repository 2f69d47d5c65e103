# shellcheck shell=sh
# Give the bridge KR_ARG_BRIDGE the IPv4 address KR_ARG_ADDRESS in place of its one. With KR_ARG_BACK, give it the
# address back that this run has replaced.
# Needs: holder_lib.sh kernel_undo.sh
# Requires: address bridge
# Optional: back

# kr_swap_address OLD NEW: remove first, because a second address in the same subnet would vanish with the first.
kr_swap_address() {
  kr_journal "bridge $KR_ARG_BRIDGE $2, was $1"
  [ -z "$1" ] || kr_limit 5 ip -4 addr del "$1" dev "$KR_ARG_BRIDGE" || kr_fail "$1 could not be removed"
  kr_did "changed the address of $KR_ARG_BRIDGE from ${1:-none} to $2"
  kr_limit 5 ip -4 addr add "$2" dev "$KR_ARG_BRIDGE" || kr_fail "$2 could not be added to $KR_ARG_BRIDGE"
}

# kr_need_own_subnet: refuse if the subnet may be another node's, as it is if somebody has copied subnet.env.
kr_need_own_subnet() {
  local gateway network tunnel
  gateway=${KR_ARG_ADDRESS%/*}
  network=${gateway%.*}.$((${gateway##*.} - 1)) # the bridge has the first address of its subnet
  if kr_limit 5 ip -4 route show "$network/${KR_ARG_ADDRESS#*/}" | grep -qv " dev $KR_ARG_BRIDGE "; then
    kr_refuse other_node "the subnet of $KR_ARG_ADDRESS is routed to another node: replace the Flannel pod of this one"
  fi
  tunnel=$(kr_addresses_of flannel.1 | head -n 1)
  [ -z "$tunnel" ] || [ "${tunnel%/*}" = "$network" ] ||
    kr_refuse other_node "flannel.1 has $tunnel, which does not fit $KR_ARG_ADDRESS: replace this node's Flannel pod"
}

kr_bridge_back() {
  local place old present
  present=$(kr_addresses_of "$KR_ARG_BRIDGE" | head -n 1)
  for place in $(kr_places "$KR_RUN"); do
    old=$(cat "$place/bridge-address" 2>/dev/null) || continue
    [ "$present" = "$old" ] || kr_swap_address "$present" "$old"
    kr_kernel_undone bridge-old
    kr_kernel_undone bridge-new
    return
  done
}

if [ -z "${KR_ARG_BACK:-}" ]; then
  kr_present=$(kr_addresses_of "$KR_ARG_BRIDGE")
  case $kr_present in
    "$KR_ARG_ADDRESS") ;;
    '' | *"$NL"*) kr_refuse not_one "$KR_ARG_BRIDGE does not have exactly one IPv4 address: correct it manually" ;;
    *) kr_need_own_subnet ;;
  esac
fi </dev/null
kr_no_obstacle
if [ -n "${KR_ARG_BACK:-}" ]; then
  kr_bridge_back
elif [ "$kr_present" != "$KR_ARG_ADDRESS" ]; then
  kr_backup_text bridge-address "$kr_present"
  kr_kernel_undo bridge-old ip -4 addr replace "$kr_present" dev "$KR_ARG_BRIDGE"
  kr_kernel_undo bridge-new ip -4 addr del "$KR_ARG_ADDRESS" dev "$KR_ARG_BRIDGE"
  kr_swap_address "$kr_present" "$KR_ARG_ADDRESS"
fi </dev/null
