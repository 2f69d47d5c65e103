# shellcheck shell=sh
# Free the files of the plan, in its order, and no others.
# As an exception, logs and caches are deleted instead of moved: a copy would need the room that is missing.
# KR_ARG_WANTS has a line for each shortage: UNIT LEAST ENOUGH MAIL MOUNT.
#   UNIT    bytes or inodes, in which all amounts of this shortage count
#   LEAST   nothing is deleted unless that can leave so much free
#   ENOUGH  with less, the finding stays, and the step fails
#   MAIL    the mail queue is packed unless so many inodes are free
# KR_ARG_FILES has a line for each file, with tabs: WANT UNTIL BYTES WRITTEN RUNG PATH.
#   WANT    the number of its line in KR_ARG_WANTS
#   UNTIL   the file stays if so much is free by then; with 0, it goes in any case
# KR_ARG_BLAMED lists the logs that the finding names as its cause: the step fails if any stays.
# Needs: reclaimable.sh
# Requires: wants files
# Optional: stop blamed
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

# kr_free_now: print what is free on $kr_mount, in $kr_unit.
kr_free_now() { if [ "$kr_unit" = bytes ]; then kr_free "$kr_mount"; else kr_ifree "$kr_mount"; fi; }

# kr_listed LIST LINE: succeed if the list has that line.
kr_listed() { case $NL$1$NL in *"$NL$2$NL"*) ;; *) return 1 ;; esac; }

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

# kr_take RUNG WRITTEN PATH: remove or empty PATH, or else fail. Set KR_VERB to what was done, or to the reason.
kr_take() {
  KR_VERB="it is no longer there"
  case $3 in
    /var/log/* | /var/cache/* | /var/lib/docker/containers/*) ;;
    /var/lib/systemd/coredump/* | /var/crash/* | /var/lib/apport/coredump/*) ;;
    *) return 1 ;;
  esac
  [ -f "$3" ] && [ ! -L "$3" ] || return 1
  case $1 in
    journal | record) kr_remove_planned "$2" "$3"; return ;; # its readers let go when it is deleted
  esac
  if kr_open_by "$3" other; then KR_VERB="$KR_HOLDER has it open"; return 1; fi
  case $1 in
    container | system | security) ;;
    *) kr_open_by "$3" logger || { kr_remove_planned "$2" "$3"; return; } ;;
  esac
  case $3 in *.gz | *.xz | *.bz2 | *.zst) KR_VERB="it is being written"; return 1 ;; esac
  if [ -n "$KR_KEEP" ]; then # the last log lines may still be needed
    mkdir -p "$KR_KEEP${3%/*}" && tail -c 262144 "$3" >"$KR_KEEP$3.tail" 2>/dev/null
  fi
  KR_VERB="it could not be emptied"
  kr_empty "$3" && KR_VERB=emptied
}

# kr_remove_planned WRITTEN PATH: remove the file, unless a rotation has given its name to another one since the plan.
kr_remove_planned() {
  KR_VERB="it has changed since the plan"
  [ "$(stat -c %Y "$2")" = "$1" ] || return 1
  KR_VERB="it could not be removed"
  (kr_go_to "${2%/*}" && rm -f "./${2##*/}") && KR_VERB=removed
}

# kr_planned: print the lines of KR_ARG_FILES for the shortage number $kr_want.
kr_planned() { printf '%s\n' "$KR_ARG_FILES" | awk -F '\t' -v want="$kr_want" '$1 == want'; }

# kr_in_vain <FILES: print why freeing all of them would not help, if so.
kr_in_vain() {
  kr_lacking=$((kr_least - $(kr_free_now))) kr_held=
  while IFS='	' read -r _ kr_until kr_bytes _ kr_rung kr_file; do
    case $kr_rung in journal | record) kr_large=0 ;; *) kr_large=$((kr_bytes >= KR_BIG)) ;; esac
    if [ "$kr_large" = 1 ] && kr_open_by "$kr_file" other; then
      kr_held=${kr_held:-"; $KR_HOLDER has $kr_file open"}
      if [ "$kr_until$kr_least" = 00 ]; then
        echo "$kr_file is not emptied, because $KR_HOLDER has it open"
        return
      fi
    elif [ -f "$kr_file" ]; then
      [ "$kr_unit" = bytes ] || kr_bytes=1
      kr_lacking=$((kr_lacking - kr_bytes))
    fi
  done
  [ "$kr_lacking" -le 0 ] ||
    echo "nothing is deleted on $kr_mount, because all that may go would not free enough$kr_held"
}

# kr_walk <FILES: free each file that is still needed. Ask df again whenever the sums should be enough.
kr_walk() {
  kr_now=$(kr_free_now) kr_guessed='' kr_small=0 kr_few=0 kr_seen='' kr_spared=0 kr_skipped=0
  while IFS='	' read -r _ kr_until kr_bytes kr_written kr_rung kr_file; do
    if [ -n "$kr_guessed" ] && [ "$kr_now" -ge "$kr_until" ]; then kr_now=$(kr_free_now) kr_guessed=; fi
    if [ "$kr_until" -gt 0 ] && [ "$kr_now" -ge "$kr_until" ]; then
      kr_spared=$((kr_spared + 1))
      continue
    fi
    [ "$kr_rung" = "$kr_seen" ] || { kr_small_line; kr_seen=$kr_rung; }
    if ! kr_take "$kr_rung" "$kr_written" "$kr_file"; then
      [ "$((kr_skipped += 1))" -gt 10 ] || kr_note "not freed: $kr_file, because $KR_VERB"
      continue
    fi
    if [ "$kr_unit" = bytes ]; then kr_now=$((kr_now + kr_bytes)); else kr_now=$((kr_now + 1)); fi
    kr_guessed=yes
    kr_note_freed "$KR_VERB $kr_file $kr_bytes"
    if [ "$kr_bytes" -ge "$KR_BIG" ]; then
      kr_did "$KR_VERB $(kr_label "$kr_rung") $kr_file ($(kr_human "$kr_bytes"))"
    else
      kr_few=$((kr_few + 1)) kr_small=$((kr_small + kr_bytes))
    fi
  done
  kr_small_line
  [ "$kr_skipped" -le 10 ] || kr_note "not freed: $((kr_skipped - 10)) more files of the plan"
  [ "$kr_spared" -eq 0 ] || kr_note "kept $kr_spared of the planned files, because $kr_mount had enough room by then"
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
    package) echo "cached package" ;; rotated) echo "rotated log" ;; journal | record) echo "archived journal" ;;
    container) echo "container log" ;; recent) echo "log rotated today" ;; system) echo "overgrown log" ;;
    coredump) echo "core dump" ;; security | archive) echo "security log" ;;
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
      kr_to_do "deleted, but still open: $kr_size by $(cat "/proc/$kr_p/comm") (pid $kr_p); restart it to free that"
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

# kr_what_stays: print why the finding about this file system is still there, if it is.
kr_what_stays() {
  kr_left=$(kr_free_now)
  [ "$kr_left" -lt "$kr_floor" ] || return 0
  if [ "$kr_unit" = bytes ]; then kr_left=$(kr_human "$kr_left"); else kr_left="$kr_left inodes"; fi
  echo "only $kr_left are free on $kr_mount, and the plan has nothing else to remove"
}

# kr_blamed_left: print a blamed log that is still large.
kr_blamed_left() {
  printf '%s\n' "${KR_ARG_BLAMED:-}" | while IFS= read -r kr_file; do
    [ ! -f "$kr_file" ] || [ "$(stat -c %b "$kr_file")" -le 204800 ] || { echo "$kr_file was not emptied"; break; }
  done
}

# kr_free_mounts <WANTS: free each file system, also if another one stays full. Fail unless all findings are gone.
kr_free_mounts() {
  kr_stays='' KR_BEGAN=${KR_ARG_STOP:-} kr_want=0
  while read -r kr_unit kr_least kr_floor kr_pack kr_mount; do
    kr_want=$((kr_want + 1))
    [ "$(kr_free_now)" -ge "$kr_pack" ] || { KR_BEGAN=yes; kr_pack_mail "$kr_mount" </dev/null; }
    KR_WHY=$(kr_planned | kr_in_vain)
    [ -n "$KR_WHY" ] || { KR_BEGAN=yes; kr_planned | kr_walk; }
    kr_left=$(kr_what_stays)
    [ -z "$kr_left" ] || kr_name_rest "$kr_mount" </dev/null
    kr_note "$kr_mount has $(kr_human "$(kr_free "$kr_mount")") and $(kr_ifree "$kr_mount") inodes free now"
    kr_left=${KR_WHY:-$kr_left}
    [ -z "$kr_left" ] || kr_stays="${kr_stays:+$kr_stays; }$kr_left"
  done
  [ -n "$kr_stays" ] || kr_stays=$(kr_blamed_left)
  kr_move_backups </dev/null
  kr_v=$(kr_backup_dir) && [ -d "$kr_v/files" ] && printf '@backup %s\n' "$kr_v"
  [ -n "$kr_stays" ] || return 0
  [ -n "$KR_BEGAN" ] || kr_refuse in_vain "$kr_stays"
  kr_fail "$kr_stays"
}

kr_disk_space() {
  if [ -n "${KR_ARG_STOP:-}" ]; then
    kr_limit 90 systemctl stop "$KR_ARG_STOP.service" || kr_fail "$KR_ARG_STOP.service could not be stopped"
    kr_did "stopped $KR_ARG_STOP.service, which would start without its data as soon as there is space"
  fi
  KR_OPEN=$(kr_open_files 60)
  ! kr_listed "$KR_OPEN" late || kr_fail "finding out which files are in use took more than 60 s, so none was removed"
  kr_v=$(kr_backup_dir) && KR_NOTES=$kr_v/journal KR_KEEP=$kr_v/files || KR_NOTES='' KR_KEEP=''
  printf '%s\n' "$KR_ARG_WANTS" | kr_free_mounts || exit $?
}
kr_disk_space </dev/null
