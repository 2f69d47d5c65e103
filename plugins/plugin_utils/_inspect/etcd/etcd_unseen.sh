# shellcheck shell=sh
# Finds data of etcd that its data directory does not show: in use by the process, below a mount, or on an idle disk.

# kr_etcd_runs_on DATABASE: succeed unless the member's process has another database open. If it has, report that one.
# A mount covers a directory only for those who open it later, so the paths are equal, and the files are not.
kr_etcd_runs_on() {
  kr_find_own etcd "${ETCD_UNIT:-static}" || return 0
  for kr_pid in $KR_PIDS; do
    for kr_f in "/proc/$kr_pid/fd"/*; do
      # shellcheck disable=SC3013 # every shell of a node has -ef
      [ ! "$kr_f" -ef "$1" ] || return 0
    done
  done
  kr_pick "$ETCD_TEXT" listen-client-urls
  for kr_pid in $KR_PIDS; do
    kr_etcd_is_member "$kr_pid" "$1" || continue
    # shellcheck disable=SC2012 # the targets of links; busybox's find cannot match them
    kr_f=$(ls -l "/proc/$kr_pid/fd" 2>/dev/null |
      sed -n 's|^.* \([0-9][0-9]*\) -> /.*/member/snap/db\( (deleted)\)\{0,1\}$|\1|p')
    [ -n "$kr_f" ] && kr_w=$(kr_limit 2 stat -L -c '%d:%i %h' "/proc/$kr_pid/fd/${kr_f%%"$NL"*}" 2>/dev/null) ||
      continue
    # shellcheck disable=SC3013 # it has started just now
    [ ! "/proc/$kr_pid/fd/${kr_f%%"$NL"*}" -ef "$1" ] || return 0
    kr_val open_db "$kr_w"
    return 1
  done
  return 0
}

# kr_etcd_is_member PID DATABASE: succeed if the process is this member, and not an etcd for events. KR_PICK has the
# member's --listen-client-urls. In the container of a unit, the path may mean another directory.
kr_etcd_is_member() {
  if [ -z "$ETCD_UNIT" ]; then
    [ -n "$KR_PICK" ] && { tr '\000=' '\n' <"/proc/$1/cmdline"; } 2>/dev/null | grep -qxF -- "$KR_PICK"
  else
    kr_is_own etcd "$1" "$ETCD_UNIT" && { [ "$KR_HOME" = unit ] || [ -e "$2" ]; } &&
      readlink "/proc/$1/fd"/* 2>/dev/null | grep -qxF -e "$2" -e "$2 (deleted)" -e "$(readlink -f "$2")"
  fi
}

# kr_etcd_below DIRECTORY: report the data that lies at this path below each mount. A bind mount of the parent lacks
# the mounts in it. It is made in a mount namespace that ends with the command, so the node does not see it.
kr_etcd_below() {
  kr_real=$(kr_limit 2 readlink -f "$1" 2>/dev/null) || kr_real=$1
  awk -v at="$kr_real/" '{ gsub(/\\040/, " ", $2) } index(at, $2 "/") == 1 && !had[$2]++ { print $2 }' \
    /proc/self/mounts | while IFS= read -r kr_m; do
    kr_above=${kr_m%/*}
    # shellcheck disable=SC2016 # the inner shell expands them
    if kr_w=$(kr_limit 3 unshare -m sh -c 'mount -n --make-rprivate / && mount -n -o bind "$1/" /sys || exit
      stat -L -c "%d:%i %s %Y" "/sys$2/member/snap/db" || :' sh "$kr_above" "${kr_real#"$kr_above"}" \
      2>/dev/null </dev/null); then
      [ -z "$kr_w" ] || [ "${kr_w%% *}" = "$(stat -L -c %d:%i "$1/member/snap/db" 2>/dev/null)" ] ||
        kr_val below "$kr_w $kr_m"
    else
      kr_val below_unread "$kr_m"
    fi
  done
}

# kr_idle_disks DIRECTORY: report the devices that nothing has mounted, and that seem to belong at this directory.
kr_idle_disks() {
  kr_n=0
  for kr_b in /sys/class/block/*; do
    kr_name=${kr_b##*/}
    case $kr_name in loop* | ram* | zram* | sr* | fd*) continue ;; esac
    [ -b "/dev/$kr_name" ] || continue
    read -r kr_number <"$kr_b/dev" || continue
    for kr_l in "$kr_b"/holders/*; do break; done
    if [ -e "$kr_l" ] || grep -q " $kr_number " /proc/self/mountinfo || grep -q "^/dev/$kr_name " /proc/mounts; then
      continue
    fi
    kr_n=$((kr_n + 1))
    if [ "$kr_n" -gt 16 ]; then kr_val mount_hint "$1 one of the many disks that nothing has mounted"; break; fi
    # ext4 notes its last mount point in its superblock; for other file systems, only a name can tell.
    kr_last=$(kr_limit 2 dd if="/dev/$kr_name" bs=8 skip=145 count=8 2>/dev/null | tr -d '\000')
    case $kr_last in
      "$1") kr_val last_mounted "$1 /dev/$kr_name" ;;
      *)
        for kr_l in /dev/disk/by-label/* /dev/disk/by-partlabel/* /dev/mapper/*; do
          case $kr_l in
            *[Ee][Tt][Cc][Dd]*)
              [ "$(readlink -f "$kr_l")" != "/dev/$kr_name" ] || kr_val mount_hint "$1 $kr_l" ;;
          esac
        done ;;
    esac
  done
}
