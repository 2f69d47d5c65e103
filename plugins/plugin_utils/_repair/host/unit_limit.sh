# shellcheck shell=sh
# Raise limits of units. KR_ARG_LIMITS: lines of UNIT PROPERTY VALUE. systemd applies them to what runs when it reloads.
# Writes only: files of ours.
# Needs: new_text.sh
# Requires: limits

# kr_raise_files UNIT COUNT: let the running process open that many files. Its unit's limit only applies at a start.
kr_raise_files() {
  kr_main=$(kr_unit_property "$1" MainPID)
  kr_both=$(awk '/^Max open files/ { print $4, $5 }' "/proc/$kr_main/limits" 2>/dev/null) kr_now=${kr_both% *}
  case $kr_now in '' | *[!0-9]*) return 0 ;; esac
  [ "$kr_now" -lt "$2" ] || return 0
  kr_error=$(prlimit --pid "$kr_main" "--nofile=$(kr_with_hard "$2" "${kr_both#* }")" 2>&1) ||
    kr_fail "the running $1 keeps its limit of $kr_now open files ($kr_error): restart that unit"
  kr_did "raised the limit of open files of the running $1 from $kr_now to $2"
}

kr_raise_limit() {
  # shellcheck disable=SC2086 # three words
  set -- $1
  kr_raise_unit "$@"
  [ "$2" != LimitNOFILE ] || kr_raise_files "$1" "$3"
}

# kr_raise_unit UNIT PROPERTY VALUE
kr_raise_unit() {
  kr_values=$(kr_low_limit "$@") || return 0
  kr_shown=${kr_values%% *} kr_values=${kr_values#* }
  kr_now=${kr_values% *}
  kr_drop_in=$(kr_limit_drop_in "$1" "$2")
  mkdir -p "${kr_drop_in%/*}" && chmod 755 "${kr_drop_in%/*}" || kr_fail "${kr_drop_in%/*} could not be created"
  kr_backup "$kr_drop_in"
  kr_new_limit_text "$2" "$kr_now" "${kr_values#* }" | kr_put "$kr_drop_in" 644 root:root || exit 4
  kr_did "raised $2 of $1 from $kr_now to $3 in $kr_drop_in"
  kr_reload_units
  [ "$(kr_unit_property "$1" "$kr_shown")" != "$kr_now" ] || kr_fail "$1 still has $2=$kr_now: see systemctl cat $1"
}

kr_each "$KR_ARG_LIMITS" kr_raise_limit
