# shellcheck shell=sh
# Section addon_node: the last words of the pods KR_SET_PODS, and of all pods of the workloads KR_SET_WORKLOADS (both
# NAMESPACE_NAME), and the CNI configuration of this node.
kr_section_addon_node() {
  local addon_pod family
  kr_setting clusterDomain cluster-domain
  kr_val domain "$KR_PICK"
  kr_pick "$KCM_TEXT" cluster-cidr
  kr_val pod_network "$KR_PICK"
  kr_pick "$KCM_TEXT" allocate-node-cidrs
  kr_val allocates_ranges "$KR_PICK"
  for family in '' ipv4 ipv6; do
    kr_pick "$KCM_TEXT" "node-cidr-mask-size${family:+-$family}"
    kr_val "node_prefix$family" "$KR_PICK"
  done
  for addon_pod in ${KR_SET_PODS:-}; do kr_addon_logs "${addon_pod}_"; done
  for addon_pod in ${KR_SET_WORKLOADS:-}; do kr_addon_logs "$addon_pod-"; done
  kr_cni_files
}

# kr_addon_logs PREFIX: report the last two runs of each container of the pods whose log directories begin like that.
kr_addon_logs() {
  local directory file
  for directory in /var/log/pods/"$1"*/*; do
    # shellcheck disable=SC2012 # names made by kubelet, by time
    for file in $(ls -1t "$directory"/*.log 2>/dev/null | head -n 2); do kr_out "$file" kr_addon_words "$file"; done
  done
}

kr_addon_words() {
  kr_limit 3 tail -n 2000 "$1" | tr -d '\000' | kr_last_words |
    if kr_is_of_cluster "${1%/*}"; then cat; else kr_of_pod "${1%/*}"; fi
}

kr_cni_file() { kr_val cni_file "$1"; kr_guarded "$1" json; }

# kr_cni_files: report the CNI files in the runtime's order, the addresses of bridges, the units of network plugins, and
# the configuration with which the last pod before the first file's change got its network. libcni keeps that one,
# and the names of the pods that came later.
kr_cni_files() {
  local first directory file used
  kr_cni_configs kr_cni_file
  first=$KR_CNI_FILE
  kr_out bridges kr_limit 2 ip -o -4 addr show type bridge
  for directory in $KR_UNIT_DIRS; do
    for file in "$directory"/flannel*.service "$directory"/calico*.service \
      "$directory"/cilium*.service "$directory"/weave*.service; do
      [ ! -f "$file" ] || kr_val cni_unit "${file##*/}"
    done
  done
  used=
  for file in /var/lib/cni/results/*-eth0 /var/lib/cni/cache/results/*-eth0; do
    # shellcheck disable=SC3013 # every shell of a node has -nt
    if [ -s "$file" ] && [ "$first" -nt "$file" ] && { [ -z "$used" ] || [ "$file" -nt "$used" ]; }; then
      used=$file
    elif [ -n "$first" ] && [ "$file" -nt "$first" ]; then
      set -- "$@" "$file"
    fi
  done
  [ $# = 0 ] || kr_out cni_pods grep -HoE '"K8S_POD_NAME(SPACE)?","[a-z0-9.-]+"' "$@"
  [ -z "$used" ] || sed -n 's/.*"config":"\([^"]*\)".*/\1/p' "$used" | base64 -d |
    awk -v edge="$KR_EDGE" -v path=used -v mode=json "$KR_GUARD"
}
