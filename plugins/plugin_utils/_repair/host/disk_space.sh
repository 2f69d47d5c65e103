# shellcheck shell=sh
# Free space, safest files first, until KR_ARG_WANTS (lines BYTES INODES MOUNT) is reached. Needs reclaimable.sh.
# As an exception, logs and caches are deleted instead of moved: a copy would need the room that is missing.
# Requires: wants
# Optional: stop
KR_BIG=10485760

kr_free() { df -P -k "$1" 2>/dev/null | awk 'NR == 2 { printf "%.0f", $4 * 1024 }'; }
kr_ifree() { df -P -i "$1" 2>/dev/null | awk 'NR == 2 { printf "%.0f", $4 }'; }
kr_human() {
  awk -v n="$1" 'BEGIN {
    split("B KiB MiB GiB TiB", unit, " ")
    for (i = 1; n >= 1024 && i < 5; i++) n /= 1024
    printf((i > 3 ? "%.1f %s" : "%.0f %s"), n, unit[i])
  }'
}

# kr_enough BYTES INODES MOUNT: succeed if that much is free.
kr_enough() { [ "$(kr_free "$3")" -ge "$1" ] && { [ "$2" -eq 0 ] || [ "$(kr_ifree "$3")" -ge "$2" ]; }; }

# The programs that may have a log open while it is emptied: log writers and shippers, which go on at the new end.
KR_LOGGERS='rsyslogd|syslog-ng|syslogd|systemd-journal|kubelet|containerd|containerd-shim.*|dockerd|crio|conmon'
KR_LOGGERS="$KR_LOGGERS|fluent-bit|fluentd|td-agent|filebeat|promtail|alloy|vector|otelcol.*|logrotate"

# kr_open_files: print DEVICE:INODE of each open file, also in containers, then "logger" if the process is in
# KR_LOGGERS, else "other". Removing an open file frees nothing, and another program's file is not ours to empty.
kr_open_files() {
  { grep -H . /proc/[0-9]*/comm 2>/dev/null
    kr_limit 60 find /proc/[0-9]*/fd -type l -exec stat -L -c '%d:%i %F /%n' {} + 2>/dev/null
    [ $? -lt 124 ] || echo late; } | awk -v loggers="^($KR_LOGGERS)\$" '
    /^late$/ { print "late" }
    /^\/proc\// { split($0, p, "/"); name = $0; sub(/^[^:]*:/, "", name); comm[p[3]] = name }
    / regular.* \/\/proc\// {
      split($0, p, "/proc/"); split(p[2], q, "/")
      print $1, (comm[q[1]] ~ loggers ? "logger" : "other")
    }' | sort -u
}

# kr_open_by PATH other|logger: succeed if such a process has the file open.
kr_open_by() { case $NL$KR_OPEN$NL in *"$NL$(stat -c %d:%i "$1") $2$NL"*) ;; *) return 1 ;; esac; }

kr_note_freed() {
  [ -n "$KR_NOTES" ] &&
    printf '%s\t%s\t%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$KR_STEP" "$1" >>"$KR_NOTES" 2>/dev/null
}

# kr_go_to DIR: cd there (call it in a subshell), and fail if a link leads elsewhere; only a cleanup root may be a link.
# Anyone who can write below a root may have swapped in a link since the search, to get other files deleted.
kr_go_to() {
  cd -P "$1" 2>/dev/null || return 1
  KR_HERE=$(pwd -P)
  [ "$KR_HERE" != "$1" ] || return 0
  for kr_r in ${KR_LADDER_ROOTS:-}; do
    case $1/ in "$kr_r"/*) [ "$KR_HERE" != "$(readlink -f "$kr_r")${1#"$kr_r"}" ] || return 0 ;; esac
  done
  return 1
}

# kr_empty PATH: open the file, check that no link led elsewhere, and truncate the opened file.
kr_empty() (
  kr_go_to "${1%/*}" && [ -f "./${1##*/}" ] &&
    { [ "$(readlink /proc/self/fd/8)" = "$KR_HERE/${1##*/}" ] && true >/proc/self/fd/8; } 8<"./${1##*/}"
)

# kr_take BYTES HOW PATH: remove, empty or vacuum PATH, and set KR_GOT to the bytes freed. Fail if PATH is left alone.
kr_take() {
  case $3 in
    /var/log | /var/log/* | /var/cache/* | /var/lib/docker/containers/*) ;;
    /var/lib/systemd/coredump/* | /var/crash/* | /var/lib/apport/coredump/*) ;;
    *) return 1 ;;
  esac
  if [ "$2" = vacuum ]; then
    KR_VERB=vacuumed
    kr_was=$(du -sk "$3" | cut -f1)
    kr_limit 60 journalctl --vacuum-size=200M >/dev/null 2>&1
    KR_GOT=$(((kr_was - $(du -sk "$3" | cut -f1)) * 1024))
    [ "$KR_GOT" -gt 0 ]
    return
  fi
  [ -f "$3" ] && [ ! -L "$3" ] || return 1
  if kr_open_by "$3" other; then return 1; fi
  KR_GOT=$1 KR_VERB=removed
  if [ "$2" = remove ] && ! kr_open_by "$3" logger; then
    (kr_go_to "${3%/*}" && rm -f "./${3##*/}")
    return
  fi
  case $3 in *.gz | *.xz | *.bz2 | *.zst) return 1 ;; esac # it is being written just now
  if [ -n "$KR_KEEP" ]; then # the last log lines may still be needed
    mkdir -p "$KR_KEEP${3%/*}" && tail -c 262144 "$3" >"$KR_KEEP$3.tail" 2>/dev/null
  fi
  KR_VERB=emptied
  kr_empty "$3"
}

# kr_free_mount BYTES INODES MOUNT: free one candidate after the other. Ask df again whenever the sum should be enough.
kr_free_mount() {
  kr_want=$1 kr_iwant=$2 kr_mount=$3
  kr_sum=0 kr_next=$((kr_want - $(kr_free "$kr_mount"))) kr_small=0 kr_few=0 kr_seen=
  kr_ladder "$kr_mount" 30 | kr_walk
}

# kr_walk <CANDIDATES: free the files that kr_ladder lists, until the target is reached.
kr_walk() {
  while IFS='	' read -r kr_rung kr_bytes kr_how kr_file; do
    if [ "$kr_how" = look ]; then
      kr_note "searching $kr_file took too long: there may be more"
      continue
    fi
    if [ "$kr_rung" != "$kr_seen" ]; then
      kr_small_line
      kr_seen=$kr_rung
      kr_enough "$kr_want" "$kr_iwant" "$kr_mount" && break
    fi
    if [ "$kr_sum" -ge "$kr_next" ] && [ "$kr_iwant" -eq 0 ]; then
      kr_enough "$kr_want" 0 "$kr_mount" && break
      kr_next=$((kr_sum + kr_want - $(kr_free "$kr_mount")))
    fi
    kr_take "$kr_bytes" "$kr_how" "$kr_file" || continue
    kr_sum=$((kr_sum + KR_GOT))
    kr_note_freed "$KR_VERB $kr_file $KR_GOT"
    if [ "$KR_GOT" -ge "$KR_BIG" ]; then
      kr_did "$KR_VERB $(kr_label "$kr_rung") $kr_file ($(kr_human "$KR_GOT"))"
    else
      kr_few=$((kr_few + 1)) kr_small=$((kr_small + KR_GOT))
    fi
  done
  kr_small_line
}

kr_mail_copy() {
  if mkdir -p "${kr_lasting%/*}" && cp "$kr_tar" "$kr_lasting"; then
    rm -f "$kr_tar"
    return 0
  fi
  rm -f "$kr_lasting"
  rmdir -p "${kr_lasting%/*}" 2>/dev/null
  return 1
}

# kr_mail_to_disk: move the archive from memory to disk, to outlast a reboot. If the copy fails, remove the first mails
# to free their inodes, and restore them if that is not enough.
kr_mail_to_disk() {
  if [ "$kr_tar" = "$kr_lasting" ] || kr_mail_copy 2>/dev/null; then return 0; fi
  head -n 20 "$kr_list" | xargs rm -f
  ! kr_mail_copy || return 0
  head -n 20 "$kr_list" | sed 's#^/##' | xargs tar -xzpf "$kr_tar" -C / ||
    kr_fail "mails of $kr_queue are only in $kr_tar, which is in memory: copy it to a disk"
  head -n 20 "$kr_list" | while read -r kr_mail; do kr_flush "$kr_mail"; done
  return 1
}

# kr_pack_mail MOUNT: pack each mail queue into one archive in the run's backup. Remove only what the archive holds.
kr_pack_mail() {
  kr_ladder_mail "$1" 60 | while IFS='	' read -r _ kr_count kr_how kr_queue; do
    [ "$kr_how" = pack ] || continue
    kr_box=$(kr_backup_dir) || kr_fail "there is no place to archive $kr_queue"
    mkdir -p "$kr_box/files${kr_queue%/*}"
    kr_list=$kr_box/mail.list kr_tar=$kr_box/files$kr_queue.tar.gz
    find "$kr_queue" -xdev -type f 2>/dev/null | grep -x '[A-Za-z0-9/._-]*' >"$kr_list"
    if ! tar -czf "$kr_tar" -T "$kr_list" 2>/dev/null ||
      [ "$(tar -tzf "$kr_tar" | wc -l)" -ne "$(wc -l <"$kr_list")" ]; then
      rm -f "$kr_tar" "$kr_list"
      kr_note "not changed: $kr_count mails in $kr_queue: there is no space in $kr_box to archive them"
      continue
    fi
    kr_lasting=/var/lib/kuberevive/$KR_RUN/files$kr_queue.tar.gz
    if ! kr_mail_to_disk; then
      rm -f "$kr_tar" "$kr_list"
      kr_note "not changed: $kr_count mails in $kr_queue: there is no space in /var/lib/kuberevive to archive them"
      continue
    fi
    kr_tar=$kr_lasting
    kr_flush "$kr_tar"
    xargs rm -f <"$kr_list"
    rm -f "$kr_list"
    sha256sum "$kr_tar" >>"$kr_box/sha256"
    kr_note_freed "pack $kr_queue $kr_tar"
    kr_size=$(kr_human "$(stat -c %s "$kr_tar")")
    kr_did "moved $kr_count undelivered mails from $kr_queue into one archive ($kr_size)"
  done || exit $?
}

# kr_small_line: report in one line the small files that were removed since the last call.
kr_small_line() {
  if [ "$kr_few" -gt 0 ]; then
    kr_kind=$(kr_label "$kr_seen")
    kr_did "removed $kr_few smaller files of kind $kr_kind ($(kr_human "$kr_small")), listed in ${KR_NOTES:-no journal}"
  fi
  kr_few=0 kr_small=0
}

kr_label() {
  case $1 in
    1*) echo "rotated log" ;; 2*) echo "archived journal" ;; 3*) echo "cached package" ;; 4*) echo "core dump" ;;
    5*) echo "container log" ;; 6*) echo "log rotated today" ;; 7*) echo "overgrown log" ;;
  esac
}

# kr_name_rest MOUNT: list the largest files that remain, and large files that are deleted but still open.
kr_name_rest() {
  kr_limit 60 find "$1" -xdev -type f -size +204800 -exec stat -c '%b %n' {} + 2>/dev/null | sort -rn | head -n 8 |
    while read -r kr_blocks kr_file; do kr_note "not removed: $kr_file ($(kr_human $((kr_blocks * 512))))"; done
  # shellcheck disable=SC2012 # the names are numbers
  ls -l /proc/[0-9]*/fd 2>/dev/null |
    awk '/^\/proc\// { split($0, p, "/") } / -> \/.* \(deleted\)$/ { print p[3], $9 }' | sort -u | head -n 200 |
    while read -r kr_p kr_fd; do
      kr_size=$(stat -L -c '%b' "/proc/$kr_p/fd/$kr_fd" 2>/dev/null) || continue
      [ "$kr_size" -gt 204800 ] || continue
      kr_size=$(kr_human $((kr_size * 512)))
      kr_note "deleted, but still open: $kr_size by $(cat "/proc/$kr_p/comm") (pid $kr_p); restart it to free the space"
    done
}

# kr_move_backups: move this run's backups to disk. They were kept in memory while the disk was full.
kr_move_backups() {
  [ -d "/run/kuberevive/$KR_RUN" ] || return 0
  kr_home=/var/lib/kuberevive/$KR_RUN
  mkdir -p "$kr_home" && chmod 700 /var/lib/kuberevive "$kr_home" && kr_stamp "$kr_home" || return 0
  if [ -d "/run/kuberevive/$KR_RUN/files" ]; then # half a copy must not pass for a backup
    kr_clone "/run/kuberevive/$KR_RUN/files" "$kr_home/files.part" || { rm -rf "$kr_home/files.part"; return 0; }
    if [ ! -e "$kr_home/files" ]; then mv "$kr_home/files.part" "$kr_home/files" || return 0
    else # the cp of uutils applies the umask to the files that it links
      (umask 0 && cp -al "$kr_home/files.part/." "$kr_home/files/") || return 0
      kr_link_owners "$kr_home/files.part" "$kr_home/files"
      rm -rf "$kr_home/files.part"
    fi
  fi
  for kr_list in journal sha256 written objects; do
    [ -f "/run/kuberevive/$KR_RUN/$kr_list" ] &&
      sed "s,/run/kuberevive/,/var/lib/kuberevive/," "/run/kuberevive/$KR_RUN/$kr_list" >>"$kr_home/$kr_list" || :
  done
  kr_flush_tree "$kr_home"
  rm -rf "/run/kuberevive/${KR_RUN:?}"
}

kr_disk_space() {
  if [ -n "${KR_ARG_STOP:-}" ]; then
    kr_limit 90 systemctl stop "$KR_ARG_STOP.service" || kr_fail "$KR_ARG_STOP.service could not be stopped"
    kr_did "stopped $KR_ARG_STOP.service, which would start without its data as soon as there is space"
  fi
  KR_OPEN=$(kr_open_files)
  case $KR_OPEN in
    *late*) kr_fail "finding out which files are in use took more than 60 s, so none was removed" ;;
  esac
  kr_v=$(kr_backup_dir) && KR_NOTES=$kr_v/journal KR_KEEP=$kr_v/files || KR_NOTES='' KR_KEEP=''
  printf '%s\n' "$KR_ARG_WANTS" | while read -r kr_w kr_i kr_m; do
    [ -n "$kr_m" ] || continue
    kr_enough "$kr_w" "$kr_i" "$kr_m" && continue
    kr_free_mount "$kr_w" "$kr_i" "$kr_m"
    kr_enough "$kr_w" "$kr_i" "$kr_m" || [ "$kr_i" -eq 0 ] || kr_pack_mail "$kr_m"
    if ! kr_enough "$kr_w" "$kr_i" "$kr_m"; then kr_name_rest "$kr_m"; fi
    kr_left=$(kr_free "$kr_m")
    kr_note "$kr_m has $(kr_human "$kr_left") and $(kr_ifree "$kr_m") inodes free now"
    if [ "$kr_w" -gt 0 ] && [ "$kr_left" -lt 104857600 ]; then
      kr_left=$(kr_human "$kr_left")
      kr_fail "only $kr_left are free on $kr_m, and nothing else is safe to remove; the biggest files are listed above"
    fi
    # A fifth of the target is the limit of the check.
    if [ "$kr_i" -gt 0 ] && [ "$(($(kr_ifree "$kr_m") * 5))" -lt "$kr_i" ]; then
      kr_fail "only $(kr_ifree "$kr_m") inodes are free on $kr_m, and nothing else is safe to remove"
    fi
  done || exit $?
  kr_move_backups
  kr_v=$(kr_backup_dir) && [ -d "$kr_v/files" ] && printf '@backup %s\n' "$kr_v"
  return 0
}
kr_disk_space </dev/null
