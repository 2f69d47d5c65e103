# shellcheck shell=sh
# Replaces an etcd member, on its own node. KR_ARG_DO: hold | removed (the
# cluster goes on without it; also holds it) | release | room | start | finish.
# start: KR_ARG_MEMBER_ID, KR_ARG_INITIAL_CLUSTER, KR_ARG_WAL_FILES (as judged); of a unit KR_ARG_JOIN_FILE, the file
# that says how it joins.
# Writes only: etcd's own manifest and data.
# Needs: etcd_hold.sh etcd_user.sh
# Requires: do
# Optional: apiserver_manifest data_dir db_size held_dir initial_cluster join_file manifest member_id readd wal_files
# Optional: why

# kr_need_disk_space: refuse, before the member is removed from the cluster, unless its new data fits beside the old.
# KR_ARG_DB_SIZE: bytes of the peer's database; the logs take up to 512 MiB more.
kr_need_disk_space() {
  local dir
  # The data on disk already belongs to the new member.
  [ -z "${KR_ARG_READD:-}" ] || [ "$(cat "$KR_MARK" 2>/dev/null)" != "$KR_ARG_READD" ] || return 0
  kr_in_one_piece
  [ "${KR_ARG_DB_SIZE:-0}" -gt 0 ] || kr_refuse no_room "the size of the peer's database is unknown"
  dir=$KR_ARG_DATA_DIR
  until [ -d "$dir" ]; do dir=${dir%/*}; dir=${dir:-/}; done
  kr_room "$dir" $((KR_ARG_DB_SIZE / 1024 + 524288)) "" "the data of the new member"
}

# kr_clear: hold etcd and move the old data away, unless KR_MARK says that the data is the new member's.
kr_clear() {
  local source old now
  [ "$(cat "$KR_MARK" 2>/dev/null)" = "$KR_ARG_MEMBER_ID" ] && return 0
  # Check that the manifest can be changed before anything is moved.
  for source in "$KR_HELD_ETCD" "$KR_ARG_MANIFEST" "${KR_ARG_JOIN_FILE:-}"; do
    [ ! -f "$source" ] || kr_rejoinable "$source"
  done
  old=$KR_ARG_DATA_DIR/member
  now=$(find "$old/wal" -name '*.wal' 2>/dev/null | wc -l)
  [ "$now" -le "$KR_ARG_WAL_FILES" ] ||
    kr_refuse changed "$old/wal has $now WAL files, but had $KR_ARG_WAL_FILES when it was inspected: run again"
  kr_hold
  [ ! -e "$old" ] || kr_member_move_away
  printf '%s\n' "$KR_ARG_MEMBER_ID" | kr_put "$KR_MARK" 600 root:root || exit 4
}

# kr_rejoin FILE: print the file with the two flags for joining the cluster. All else stays, byte for byte.
kr_rejoin() {
  if [ -n "$KR_UNIT" ]; then kr_unit_rejoin "$1" "$KR_ARG_INITIAL_CLUSTER"; return; fi
  awk -v list="$KR_ARG_INITIAL_CLUSTER" '
    /^ *- *["\047]?--initial-cluster=/ {
      head = $0; sub(/--initial-cluster=.*/, "", head)
      tail = (head ~ /["\047]$/) ? substr(head, length(head)) : ""
      print head "--initial-cluster=" list tail
      print head "--initial-cluster-state=existing" tail
      next
    }
    /^ *- *["\047]?--initial-cluster-state=/ { next }
    { print }' "$1"
}

# kr_rejoinable FILE: refuse unless kr_rejoin can set the flags in that file.
kr_rejoinable() {
  local usual
  if [ -n "$KR_UNIT" ]; then
    kr_rejoin "$1" |
      grep -qE -e 'initial-cluster-state(=|: )existing' -e 'ETCD_INITIAL_CLUSTER_STATE="?existing' && return 0
    kr_refuse unit \
      "--initial-cluster in $1 cannot be changed safely: write the flag without separate quotes"
  fi
  kr_rejoin "$1" | grep -qF -- "--initial-cluster=$KR_ARG_INITIAL_CLUSTER" && return 0
  usual="write it as kubeadm does, as a line that begins with '- --initial-cluster='"
  kr_refuse manifest "$1 has no separate line for --initial-cluster=, so it cannot be changed safely: $usual"
}

# kr_rejoin_manifest FILE TMPDIR: back up the file, and write the flags for joining into it.
kr_rejoin_manifest() {
  local text meta
  kr_rejoinable "$1"
  text=$(kr_rejoin "$1")
  if [ "$text" != "$(cat "$1")" ]; then
    kr_backup "$1"
    meta=$(stat -L -c '%a %U:%G' "$1")
    printf '%s\n' "$text" | kr_put_via "$2" "$1" "${meta% *}" "${meta#* }" || exit 4
    kr_did "set --initial-cluster=$KR_ARG_INITIAL_CLUSTER and --initial-cluster-state=existing in ${1##*/}"
  fi
}

# kr_release_manifest: set the flags for joining, and move the manifest back to the manifests directory.
kr_release_manifest() {
  local source
  source=$KR_HELD_ETCD
  [ -e "$source" ] || source=$KR_ARG_MANIFEST
  kr_rejoin_manifest "$source" "$KR_ARG_HELD_DIR"
  kr_back_manifest "$KR_HELD_ETCD" "$KR_ARG_MANIFEST"
}

kr_start() {
  local uid
  kr_clear
  if uid=$(kr_etcd_uid); then kr_give_data_dir "$uid"; fi
  if [ -n "$KR_UNIT" ]; then kr_start_unit; return; fi
  kr_release_manifest
  kr_ensure_kubelet
  kr_wait 30 "the kubelet to start etcd" kr_some kr_etcd_pids && return 0
  kr_kubelet_anew ", because it had not started etcd within $((30 * KR_FACTOR)) s"
  kr_wait 90 "the kubelet to start etcd" kr_some kr_etcd_pids ||
    kr_fail "the kubelet does not start etcd: $(kr_log_reason kubelet)"
}

kr_start_unit() {
  kr_rejoin_manifest "$KR_ARG_JOIN_FILE" "${KR_ARG_JOIN_FILE%/*}"
  kr_unit_release "$KR_UNIT"
  kr_wait 60 "systemd to start etcd" kr_some kr_etcd_pids ||
    kr_fail "systemd does not start $KR_UNIT.service: $(kr_log_reason "$KR_UNIT")"
}

[ "$KR_ARG_DO" = room ] || kr_alone control_plane 300
case $KR_ARG_DO in
  hold)
    kr_hold
    kr_left ;;
  removed)
    kr_hold
    kr_member_note "${KR_ARG_WHY:-}" ;;
  room) kr_need_disk_space ;;
  start) kr_start ;;
  finish)
    kr_back "$KR_API_UNIT" "$KR_HELD_API" "$KR_ARG_APISERVER_MANIFEST"
    kr_tidy ;;
  release)
    kr_back "$KR_UNIT" "$KR_HELD_ETCD" "$KR_ARG_MANIFEST"
    kr_back "$KR_API_UNIT" "$KR_HELD_API" "$KR_ARG_APISERVER_MANIFEST"
    kr_tidy ;;
  *) kr_refuse usage "do=$KR_ARG_DO is unknown" ;;
esac
