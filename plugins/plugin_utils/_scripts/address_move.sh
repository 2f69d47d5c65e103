# shellcheck shell=sh
# Replaces the IPv4 address KR_ARG_OLD with KR_ARG_NEW in KR_ARG_FILES, in the files of the kubelet's unit and, last, in
# etcd's KR_ARG_MANIFEST. KR_ARG_DO: try (refuses unless each of KR_ARG_FLAGS can be changed) | move.
# Needs etcd_hold.sh and kubelet_lib.sh.
# Writes only: the address of the node, in the settings of its own components.
# Requires: do
# Optional: files flags manifest new old
kr_ignore_changes # it decides by the present content of its files

# Only where it says how the node is reached. The name of an image, or the issuer of tokens, must stay what it is.
KR_MOVE_FLAGS='--([a-z-]*address|node-ip|master|endpoints|etcd-servers[a-z-]*|initial-cluster|[a-z-]+-urls)[= ]'
KR_MOVE_KEYS='(host|server|address|healthzBindAddress|kubeadm[.]kubernetes[.]io/[a-z.-]+)"?: *'

# kr_move_text text|settings [OLD NEW] <FILE: the text with the new address, or the settings that have the old one.
kr_move_text() {
  awk -v old="${2:-$KR_ARG_OLD}" -v new="${3:-$KR_ARG_NEW}" -v show="$1" -v setting="$KR_MOVE_FLAGS|$KR_MOVE_KEYS" '
    function moved(text,   out, word) {
      while (match(text, /[0-9A-Za-z.-]+/)) {
        word = substr(text, RSTART, RLENGTH)
        out = out substr(text, 1, RSTART - 1) (word == old ? new : word)
        text = substr(text, RSTART + RLENGTH)
      }
      return out text
    }
    { line = ""; rest = $0
      while ($0 !~ /^[ \t]*#/ && match(rest, "(" setting ")[\"\047]?([^ \t\"\047,]|,[^- \t\"\047])+")) {
        line = line substr(rest, 1, RSTART - 1); one = substr(rest, RSTART, RLENGTH)
        rest = substr(rest, RSTART + RLENGTH)
        line = line moved(one)
        if (show == "settings" && moved(one) != one) { sub(/[=: ].*/, "", one); print one }
      }
      if (show == "text") print line rest }'
}

kr_move_files() {
  printf '%s\n' "$KR_ARG_FILES"
  kr_kubelet_env_files
  kr_limit 10 systemctl show --no-pager -p FragmentPath -p DropInPaths kubelet.service | cut -d= -f2- | tr ' ' '\n'
  printf '%s\n' "$KR_ARG_MANIFEST"
}

# kr_move_settings: those with the old address, and those that an interrupted run has moved.
kr_move_settings() {
  kr_move_files | while IFS= read -r kr_file; do
    [ -f "$kr_file" ] || continue
    kr_move_text settings <"$kr_file"
    kr_move_text settings "$KR_ARG_NEW" "$KR_ARG_OLD" <"$kr_file"
  done
}

kr_move_try() {
  kr_settings=$(kr_move_settings)
  for kr_flag in $KR_ARG_FLAGS; do
    printf '%s\n' "$kr_settings" | grep -qxF -- "$kr_flag" || kr_refuse flag_elsewhere \
      "$kr_flag is not written with $KR_ARG_OLD in a manifest or in the kubelet's unit: move the node by hand"
  done
}

# kr_move_file PATH
kr_move_file() {
  [ -f "$1" ] && [ -n "$(kr_move_text settings <"$1")" ] || return 0
  kr_text=$(kr_move_text text <"$1") && kr_meta=$(stat -L -c '%a %u:%g' "$1") || kr_fail "$1 could not be read"
  kr_backup "$1"
  kr_how=kr_put
  [ "${1%/*}" != "${KR_ARG_MANIFEST%/*}" ] || kr_how=kr_put_manifest
  printf '%s\n' "$kr_text" | "$kr_how" "$1" "${kr_meta% *}" "${kr_meta#* }" || exit 4
  kr_did "replaced $KR_ARG_OLD with $KR_ARG_NEW in $1"
}

kr_move_pids() { kr_own_pids "$kr_component" static; }

kr_move_node() {
  kr_alone control_plane 300
  kr_kubelet_stop
  # Controllers read their kubeconfigs only once, and an API server without etcd keeps the kubelet from starting it.
  for kr_component in kube-controller-manager kube-scheduler kube-apiserver; do
    kr_end kr_move_pids "$kr_component" 15
  done
  kr_end kr_etcd_pids etcd 15
  kr_move_files | while IFS= read -r kr_file; do
    [ "$kr_file" != "$KR_ARG_MANIFEST" ] || kr_reload_units
    kr_move_file "$kr_file" </dev/null
    ! grep -qswF "$KR_ARG_OLD" "$kr_file" || kr_note "$kr_file still has $KR_ARG_OLD in other settings: check them"
  done || exit 4
  kr_kubelet_start
  kr_wait 240 "etcd to start" kr_some kr_etcd_pids || kr_fail "the kubelet did not start etcd within $KR_WAITED s"
}

kr_move_try </dev/null
[ "$KR_ARG_DO" = try ] || kr_move_node </dev/null
