# shellcheck shell=sh
# Writes the file KR_ARG_PATH: saves the old one, replaces it atomically, and notes that in the journal.
# The new content comes from KR_ARG_ORIGIN, and is one of:
#   KR_ARG_CONTENT  a text in base64. A file that exists keeps its mode and owner, except that with
#                   KR_ARG_IS_SECRET, its group and others get no more than KR_ARG_MODE gives them
#   KR_ARG_STAGED   a copy with the checksum KR_ARG_SHA256, which gets the mode and owner of its original
# KR_ARG_GUARD names a function of put_guards.sh. KR_ARG_READER says what must follow the change:
#   kubelet     is stopped first, and started by a later step
#   runtime     is restarted if it has read the bad file
#   static_pod  the kubelet starts the pod, and must not see a temporary file. With KR_ARG_COMPONENT, the step waits
#               for a new process of that name
# Writes only: what is missing or damaged, or what an upgrade has replaced, and is named for a component of the node.
# Needs: api.sh kubelet_lib.sh runtime_lib.sh put_guards.sh
# Requires: mode origin owner path
# Optional: component guard is_secret reader sha256 staged unit

kr_put_hash() { kr_sha256 <"$1"; }

# kr_put_verify: fail the step unless the staged copy is whole.
kr_put_verify() {
  local sum
  sum=$(kr_bulk "checksum of ${KR_ARG_PATH##*/}" "$(stat -L -c %s "$KR_ARG_STAGED")" kr_put_hash "$KR_ARG_STAGED") ||
    kr_fail "could not read $KR_ARG_STAGED"
  [ "$sum" = "$KR_ARG_SHA256" ] || kr_fail "$KR_ARG_PATH changed while it was copied"
}

# kr_read_bad SECOND: succeed if the runtime is down, or started after the file went bad then, or if that is unknown. Go
# by the node's uptime: systemd's dates have ambiguous zone names (CST), and the clock may have been wrong at boot.
kr_read_bad() {
  local since
  kr_runtime_active || return 0
  # Docker would not have started with the bad file, and a restart can end every container.
  [ "$KR_ARG_UNIT" != docker ] || return 1
  since=$(kr_unit_property "$KR_ARG_UNIT" ActiveEnterTimestampMonotonic)
  [ "${since:-0}" -gt 0 ] 2>/dev/null || return 0
  kr_tick
  [ $(($(date +%s) - KR_TICK + since / 1000000 + 1)) -ge "$1" ]
}

# kr_runtime_follows SECOND: let the runtime read the new file, unless it never saw the one that went bad then.
kr_runtime_follows() {
  if ! kr_read_bad "$1"; then kr_note "$KR_ARG_UNIT already uses this configuration and was not restarted"
  elif kr_runtime_active; then kr_runtime_up restart
  else kr_runtime_up start; fi
}

# kr_pod_follows SECOND: wait for a process of the static pod that is newer than the one which started then, if any did.
kr_pod_follows() {
  local patience
  if [ -n "$1" ]; then
    patience=90
    set -- kr_newer "$KR_ARG_COMPONENT" "$1"
  else
    patience=30
    set -- kr_since "$KR_ARG_COMPONENT"
  fi
  kr_urge_kubelet "$patience" replace "$KR_ARG_COMPONENT" "$@"
  kr_wait 120 "$KR_ARG_COMPONENT to start" "$@" || kr_fail "$KR_ARG_COMPONENT has not started"
}

kr_put_replace() {
  local mode owner changed started
  mode=$KR_ARG_MODE owner=$KR_ARG_OWNER
  if [ -z "${KR_ARG_STAGED:-}" ] && [ -f "$KR_ARG_PATH" ]; then
    mode=$(stat -L -c %a "$KR_ARG_PATH") owner=$(stat -L -c %u:%g "$KR_ARG_PATH")
    [ -z "${KR_ARG_IS_SECRET:-}" ] || mode=$(printf %o "$((0$mode & (0$KR_ARG_MODE | 0700)))")
  fi
  changed=$(stat -L -c %Y "$KR_ARG_PATH" 2>/dev/null || echo 0)
  # A container runtime makes an empty directory where a file that it mounts is missing.
  [ ! -d "$KR_ARG_PATH" ] || rmdir "$KR_ARG_PATH" 2>/dev/null ||
    kr_refuse not_a_file "$KR_ARG_PATH is a directory that is not empty, or a link to a directory: move it away"
  kr_backup "$KR_ARG_PATH"
  (umask 022; mkdir -p "${KR_ARG_PATH%/*}/") || kr_fail "could not create ${KR_ARG_PATH%/*}"
  started=''
  [ -z "${KR_ARG_COMPONENT:-}" ] || started=$(kr_started "$KR_ARG_COMPONENT")
  case ${KR_ARG_READER:-} in
    kubelet) kr_put_content | kr_put_stopped "$KR_ARG_PATH" "$mode" "$owner" ;;
    static_pod) kr_put_content | kr_put_manifest "$KR_ARG_PATH" "$mode" "$owner" ;;
    *) kr_put_content | kr_put "$KR_ARG_PATH" "$mode" "$owner" ;;
  esac || exit 4
  kr_did "restored $KR_ARG_PATH from $KR_ARG_ORIGIN"
  kr_reload_for "$KR_ARG_PATH" # reload now: no later run would see that a reload is due
  [ "${KR_ARG_READER:-}" != runtime ] || kr_runtime_follows "$changed"
  [ -z "${KR_ARG_COMPONENT:-}" ] || kr_pod_follows "$started"
}

kr_file_put() {
  [ -z "${KR_ARG_STAGED:-}" ] || kr_put_verify
  [ "${KR_ARG_READER:-}" != static_pod ] || kr_alone control_plane 300
  if [ -n "${KR_ARG_GUARD:-}" ] && ! "kr_guard_$KR_ARG_GUARD"; then
    kr_journal "nothing left: $KR_ARG_PATH is whole"
    return 0
  fi
  kr_no_obstacle
  kr_put_replace
}

# The subshell lets the staged copy be removed after a refusal or a failure, too.
(kr_file_put) </dev/null
kr_put_status=$?
[ -z "${KR_ARG_STAGED:-}" ] || rm -f "$KR_ARG_STAGED"
[ "$kr_put_status" -eq 0 ] || exit "$kr_put_status"
