# shellcheck shell=sh
# Free the files of the plan, in its order, and no others.
# As an exception, logs and caches are deleted instead of moved: a copy would need the room that is missing.
# KR_ARG_WANTS has a line for each shortage: UNIT LEAST ENOUGH MAIL MOUNT.
#   UNIT    bytes or inodes, in which all amounts of this shortage count
#   LEAST   nothing is deleted unless that can leave so much free
#   ENOUGH  with less, the finding stays, and the step fails
#   MAIL    the mail queue is packed unless so many inodes are free
# KR_ARG_FILES has a line for each file, with tabs: WANT UNTIL BYTES WRITTEN LEVEL PATH.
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

# kr_free_now UNIT MOUNT: print how many bytes or inodes are free.
kr_free_now() { if [ "$1" = bytes ]; then kr_free "$2"; else kr_ifree "$2"; fi; }

# kr_listed LIST LINE: succeed if the list has that line.
kr_listed() { case $NL$1$NL in *"$NL$2$NL"*) ;; *) return 1 ;; esac; }

kr_note_freed() {
  [ -n "$KR_NOTES" ] &&
    printf '%s\t%s\t%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$KR_STEP" "$1" >>"$KR_NOTES" 2>/dev/null
}

# kr_go_to DIR: cd there (call it in a subshell), and fail if a link leads elsewhere; only a cleanup root may be a link.
# Anyone who can write below a root may have swapped in a link since the search, to get other files deleted.
kr_go_to() {
  local root
  cd -P "$1" 2>/dev/null || return 1
  KR_HERE=$(pwd -P)
  [ "$KR_HERE" != "$1" ] || return 0
  for root in ${KR_LADDER_ROOTS:-}; do
    case $1/ in "$root"/*) [ "$KR_HERE" != "$(readlink -f "$root")${1#"$root"}" ] || return 0 ;; esac
  done
  return 1
}

# kr_empty PATH: open the file, check that no link led elsewhere, and truncate the opened file.
kr_empty() (
  kr_go_to "${1%/*}" && [ -f "./${1##*/}" ] &&
    { [ "$(readlink /proc/self/fd/8)" = "$KR_HERE/${1##*/}" ] && true >/proc/self/fd/8; } 8<"./${1##*/}"
)

# kr_take LEVEL WRITTEN PATH: remove or empty PATH, or else fail. Set KR_VERB to what was done, or to the reason.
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

# kr_planned NUMBER: print the lines of KR_ARG_FILES for the shortage with that number.
kr_planned() { printf '%s\n' "$KR_ARG_FILES" | awk -F '\t' -v want="$1" '$1 == want'; }

# kr_in_vain UNIT MOUNT LEAST <FILES: print why freeing all of them would not help, if so.
kr_in_vain() {
  local lacking held enough bytes level file large
  lacking=$(($3 - $(kr_free_now "$1" "$2"))) held=
  while IFS='	' read -r _ enough bytes _ level file; do
    case $level in journal | record) large=0 ;; *) large=$((bytes >= KR_BIG)) ;; esac
    if [ "$large" = 1 ] && kr_open_by "$file" other; then
      held=${held:-"; $KR_HOLDER has $file open"}
      if [ "$enough$3" = 00 ]; then
        echo "$file is not emptied, because $KR_HOLDER has it open"
        return
      fi
    elif [ -f "$file" ]; then
      [ "$1" = bytes ] || bytes=1
      lacking=$((lacking - bytes))
    fi
  done
  [ "$lacking" -le 0 ] ||
    echo "nothing is deleted on $2, because all that may go would not free enough$held"
}

# kr_walk UNIT MOUNT <FILES: free each file that is still needed. Ask df again whenever the sums should be enough.
kr_walk() {
  local now guessed small_bytes small_count last_level spared skipped enough bytes written level file
  now=$(kr_free_now "$1" "$2") guessed='' small_bytes=0 small_count=0 last_level='' spared=0 skipped=0
  while IFS='	' read -r _ enough bytes written level file; do
    if [ -n "$guessed" ] && [ "$now" -ge "$enough" ]; then now=$(kr_free_now "$1" "$2") guessed=; fi
    if [ "$enough" -gt 0 ] && [ "$now" -ge "$enough" ]; then
      spared=$((spared + 1))
      continue
    fi
    if [ "$level" != "$last_level" ]; then
      kr_small_line "$last_level" "$small_count" "$small_bytes"
      last_level=$level small_count=0 small_bytes=0
    fi
    if ! kr_take "$level" "$written" "$file"; then
      [ "$((skipped += 1))" -gt 10 ] || kr_note "not freed: $file, because $KR_VERB"
      continue
    fi
    if [ "$1" = bytes ]; then now=$((now + bytes)); else now=$((now + 1)); fi
    guessed=yes
    kr_note_freed "$KR_VERB $file $bytes"
    if [ "$bytes" -ge "$KR_BIG" ]; then
      kr_did "$KR_VERB $(kr_label "$level") $file ($(kr_human "$bytes"))"
    else
      small_count=$((small_count + 1)) small_bytes=$((small_bytes + bytes))
    fi
  done
  kr_small_line "$last_level" "$small_count" "$small_bytes"
  [ "$skipped" -le 10 ] || kr_note "not freed: $((skipped - 10)) more files of the plan"
  [ "$spared" -eq 0 ] || kr_note "kept $spared of the planned files, because $2 had enough room by then"
}

# kr_mail_copy FROM TO: move the archive, or fail and leave nothing at TO.
kr_mail_copy() {
  if mkdir -p "${2%/*}" && cp "$1" "$2"; then
    rm -f "$1"
    return 0
  fi
  rm -f "$2"
  rmdir -p "${2%/*}" 2>/dev/null
  return 1
}

# kr_mail_to_disk FROM TO LIST QUEUE: move the archive from memory to disk, to outlast a reboot. If the copy fails,
# remove the first mails to free their inodes, and restore them if that is not enough.
kr_mail_to_disk() {
  local tar lasting list queue mail
  tar=$1 lasting=$2 list=$3 queue=$4
  if [ "$tar" = "$lasting" ] || kr_mail_copy "$tar" "$lasting" 2>/dev/null; then return 0; fi
  head -n 20 "$list" | xargs rm -f
  ! kr_mail_copy "$tar" "$lasting" || return 0
  head -n 20 "$list" | sed 's#^/##' | xargs tar -xzpf "$tar" -C / ||
    kr_fail "mails of $queue are only in $tar, which is in memory: copy it to a disk"
  head -n 20 "$list" | while read -r mail; do kr_flush "$mail"; done
  return 1
}

# kr_pack_mail MOUNT: pack each mail queue into one archive in the run's backup. Remove only what the archive holds.
kr_pack_mail() {
  local count how queue run_dir list tar lasting size
  kr_freeable_mail "$1" 60 | while IFS='	' read -r _ count how queue; do
    [ "$how" = pack ] || continue
    run_dir=$(kr_backup_dir) || kr_fail "there is no place to archive $queue"
    mkdir -p "$run_dir/files${queue%/*}"
    list=$run_dir/mail.list tar=$run_dir/files$queue.tar.gz
    find "$queue" -xdev -type f 2>/dev/null | grep -x '[A-Za-z0-9/._-]*' >"$list"
    if ! tar -czf "$tar" -T "$list" 2>/dev/null ||
      [ "$(tar -tzf "$tar" | wc -l)" -ne "$(wc -l <"$list")" ]; then
      rm -f "$tar" "$list"
      kr_note "not changed: $count mails in $queue: there is no space in $run_dir to archive them"
      continue
    fi
    lasting=/var/lib/kuberevive/$KR_RUN/files$queue.tar.gz
    if ! kr_mail_to_disk "$tar" "$lasting" "$list" "$queue"; then
      rm -f "$tar" "$list"
      kr_note "not changed: $count mails in $queue: there is no space in /var/lib/kuberevive to archive them"
      continue
    fi
    tar=$lasting
    kr_flush "$tar"
    xargs rm -f <"$list"
    rm -f "$list"
    sha256sum "$tar" >>"$run_dir/sha256"
    kr_note_freed "pack $queue $tar"
    size=$(kr_human "$(stat -c %s "$tar")")
    kr_did "moved $count undelivered mails from $queue into one archive ($size)"
  done || exit $?
}

# kr_small_line LEVEL COUNT BYTES: report in one line the small files that were removed.
kr_small_line() {
  local kind
  if [ "$2" -gt 0 ]; then
    kind=$(kr_label "$1")
    kr_did "removed $2 smaller files of kind $kind ($(kr_human "$3")), listed in ${KR_NOTES:-no journal}"
  fi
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
  local blocks file pid fd size
  kr_limit 60 find "$1" -xdev -type f -size +204800 -exec stat -c '%b %n' {} + 2>/dev/null | sort -rn | head -n 8 |
    while read -r blocks file; do kr_note "not removed: $file ($(kr_human $((blocks * 512))))"; done
  # shellcheck disable=SC2012 # the names are numbers
  ls -l /proc/[0-9]*/fd 2>/dev/null |
    awk '/^\/proc\// { split($0, p, "/") } / -> \/.* \(deleted\)$/ { print p[3], $9 }' | sort -u | head -n 200 |
    while read -r pid fd; do
      size=$(stat -L -c '%b' "/proc/$pid/fd/$fd" 2>/dev/null) || continue
      [ "$size" -gt 204800 ] || continue
      size=$(kr_human $((size * 512)))
      kr_to_do "deleted, but still open: $size by $(cat "/proc/$pid/comm") (pid $pid); restart it to free that"
    done
}

# kr_move_backups: move this run's backups to disk. They were kept in memory while the disk was full.
kr_move_backups() {
  local home list
  [ -d "/run/kuberevive/$KR_RUN" ] || return 0
  home=/var/lib/kuberevive/$KR_RUN
  mkdir -p "$home" && chmod 700 /var/lib/kuberevive "$home" && kr_stamp "$home" || return 0
  if [ -d "/run/kuberevive/$KR_RUN/files" ]; then # half a copy must not pass for a backup
    kr_clone "/run/kuberevive/$KR_RUN/files" "$home/files.part" || { rm -rf "$home/files.part"; return 0; }
    if [ ! -e "$home/files" ]; then mv "$home/files.part" "$home/files" || return 0
    else # the cp of uutils applies the umask to the files that it links
      (umask 0 && cp -al "$home/files.part/." "$home/files/") || return 0
      kr_link_owners "$home/files.part" "$home/files"
      rm -rf "$home/files.part"
    fi
  fi
  for list in journal sha256 written objects; do
    [ -f "/run/kuberevive/$KR_RUN/$list" ] &&
      sed "s,/run/kuberevive/,/var/lib/kuberevive/," "/run/kuberevive/$KR_RUN/$list" >>"$home/$list" || :
  done
  kr_flush_tree "$home"
  rm -rf "/run/kuberevive/${KR_RUN:?}"
}

# kr_what_stays UNIT MOUNT ENOUGH: print why the finding about this file system is still there, if it is.
kr_what_stays() {
  local left
  left=$(kr_free_now "$1" "$2")
  [ "$left" -lt "$3" ] || return 0
  if [ "$1" = bytes ]; then left=$(kr_human "$left"); else left="$left inodes"; fi
  echo "only $left are free on $2, and the plan has nothing else to remove"
}

# kr_blamed_left: print a blamed log that is still large.
kr_blamed_left() {
  local file
  printf '%s\n' "${KR_ARG_BLAMED:-}" | while IFS= read -r file; do
    [ ! -f "$file" ] || [ "$(stat -c %b "$file")" -le 204800 ] || { echo "$file was not emptied"; break; }
  done
}

# kr_free_mounts <WANTS: free each file system, also if another one stays full. Fail unless all findings are gone.
kr_free_mounts() {
  local stays want unit least floor pack mount left run_dir
  stays='' KR_BEGAN=${KR_ARG_STOP:-} want=0
  while read -r unit least floor pack mount; do
    want=$((want + 1))
    [ "$(kr_free_now "$unit" "$mount")" -ge "$pack" ] || { KR_BEGAN=yes; kr_pack_mail "$mount" </dev/null; }
    KR_WHY=$(kr_planned "$want" | kr_in_vain "$unit" "$mount" "$least")
    [ -n "$KR_WHY" ] || { KR_BEGAN=yes; kr_planned "$want" | kr_walk "$unit" "$mount"; }
    left=$(kr_what_stays "$unit" "$mount" "$floor")
    [ -z "$left" ] || kr_name_rest "$mount" </dev/null
    kr_note "$mount has $(kr_human "$(kr_free "$mount")") and $(kr_ifree "$mount") inodes free now"
    left=${KR_WHY:-$left}
    [ -z "$left" ] || stays="${stays:+$stays; }$left"
  done
  [ -n "$stays" ] || stays=$(kr_blamed_left)
  kr_move_backups </dev/null
  run_dir=$(kr_backup_dir) && [ -d "$run_dir/files" ] && printf '@backup %s\n' "$run_dir"
  [ -n "$stays" ] || return 0
  [ -n "$KR_BEGAN" ] || kr_refuse in_vain "$stays"
  kr_fail "$stays"
}

kr_disk_space() {
  local run_dir
  if [ -n "${KR_ARG_STOP:-}" ]; then
    kr_limit 90 systemctl stop "$KR_ARG_STOP.service" || kr_fail "$KR_ARG_STOP.service could not be stopped"
    kr_did "stopped $KR_ARG_STOP.service, which would start without its data as soon as there is space"
  fi
  KR_OPEN=$(kr_open_files 60)
  ! kr_listed "$KR_OPEN" late || kr_fail "finding out which files are in use took more than 60 s, so none was removed"
  run_dir=$(kr_backup_dir) && KR_NOTES=$run_dir/journal KR_KEEP=$run_dir/files || KR_NOTES='' KR_KEEP=''
  printf '%s\n' "$KR_ARG_WANTS" | kr_free_mounts || exit $?
}
kr_disk_space </dev/null
