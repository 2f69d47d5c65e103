# shellcheck shell=sh
# Raise limits of units. KR_ARG_LIMITS: lines of UNIT PROPERTY VALUE. systemd applies them to what runs when it reloads.
# Writes only: files of ours.
# Requires: limits

kr_raise() {
  # shellcheck disable=SC2086 # three words
  set -- $1
  kr_now=$(kr_unit_property "$1" "$2")
  case $kr_now in '' | *[!0-9]*) return 0 ;; esac
  [ "${#kr_now}" -lt 19 ] && [ "$kr_now" -lt "$3" ] || return 0
  # systemd reads the drop-ins of all directories in the order of their names.
  kr_name=zz-kuberevive-$2.conf
  kr_last=$({ kr_unit_property "$1" DropInPaths | tr ' ' '\n' | sed 's,.*/,,'; echo "$kr_name"; } | sort | tail -n 1)
  case $kr_last in *kuberevive-"$2".conf) kr_name=$kr_last ;; *) kr_name=${kr_last%.conf}_kuberevive-$2.conf ;; esac
  kr_drop_in=/etc/systemd/system/$1.service.d/$kr_name
  mkdir -p "${kr_drop_in%/*}" && chmod 755 "${kr_drop_in%/*}" || kr_fail "${kr_drop_in%/*} could not be created"
  kr_backup "$kr_drop_in"
  printf '# The unit failed at %s; written by a repair of Kuberevive.\n[Service]\n%s=%s\n' "$kr_now" "$2" "$3" |
    kr_put "$kr_drop_in" 644 root:root || exit 4
  kr_did "raised $2 of $1 from $kr_now to $3 in $kr_drop_in"
  kr_reload_units
  [ "$(kr_unit_property "$1" "$2")" != "$kr_now" ] || kr_fail "$1 still has $2=$kr_now: see systemctl cat $1"
}

kr_each "$KR_ARG_LIMITS" kr_raise
