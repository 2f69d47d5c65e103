# shellcheck shell=sh
# Raise limits of units. KR_ARG_LIMITS: lines of UNIT PROPERTY VALUE. systemd applies them to what runs when it reloads.
# Writes only: files of ours.
# Requires: limits

# kr_with_hard SOFT HARD: print the two limits, so that a higher hard one stays.
kr_with_hard() {
  case $2 in
    '') echo "$1" ;;
    *[!0-9]* | ???????????????????*) echo "$1:$2" ;;
    *) if [ "$2" -gt "$1" ]; then echo "$1:$2"; else echo "$1"; fi ;;
  esac
}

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
  kr_shown=$2 kr_new=$3
  if [ "$2" = LimitNOFILE ] && [ -n "$(kr_unit_property "$1" LimitNOFILESoft)" ]; then
    kr_shown=LimitNOFILESoft kr_new=$(kr_with_hard "$3" "$(kr_unit_property "$1" "$2")")
  fi
  kr_now=$(kr_unit_property "$1" "$kr_shown")
  case $kr_now in '' | *[!0-9]*) return 0 ;; esac
  [ "${#kr_now}" -lt 19 ] && [ "$kr_now" -lt "$3" ] || return 0
  # systemd reads the drop-ins of all directories in the order of their names.
  kr_name=zz-kuberevive-$2.conf
  kr_last=$({ kr_unit_property "$1" DropInPaths | tr ' ' '\n' | sed 's,.*/,,'; echo "$kr_name"; } | sort | tail -n 1)
  case $kr_last in *kuberevive-"$2".conf) kr_name=$kr_last ;; *) kr_name=${kr_last%.conf}_kuberevive-$2.conf ;; esac
  kr_drop_in=/etc/systemd/system/$1.service.d/$kr_name
  mkdir -p "${kr_drop_in%/*}" && chmod 755 "${kr_drop_in%/*}" || kr_fail "${kr_drop_in%/*} could not be created"
  kr_backup "$kr_drop_in"
  printf '# The unit failed at %s; written by a repair of Kuberevive.\n[Service]\n%s=%s\n' "$kr_now" "$2" "$kr_new" |
    kr_put "$kr_drop_in" 644 root:root || exit 4
  kr_did "raised $2 of $1 from $kr_now to $3 in $kr_drop_in"
  kr_reload_units
  [ "$(kr_unit_property "$1" "$kr_shown")" != "$kr_now" ] || kr_fail "$1 still has $2=$kr_now: see systemctl cat $1"
}

kr_each "$KR_ARG_LIMITS" kr_raise_limit
