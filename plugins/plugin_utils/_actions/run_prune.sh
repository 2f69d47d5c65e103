# shellcheck shell=sh
# Removes the backups of old runs: all but those of the newest KR_ARG_KEEP (0: all stay), and of these the oldest until
# all take at most KR_ARG_MIB and a tenth of the disk. The five newest snapshots of etcd only go for their size, or
# after 90 days; the others after 30. Always kept: the backups of this run and of unfinished repairs, and what cannot be
# recreated: data that was moved away, mails, encryption keys, and an operator's files in a run directory. That only
# goes with the runs in KR_ARG_REMOVE. Also removes the temporary directories of killed repairs.
# Requires: keep mib
# Optional: remove

# kr_moved_by DIR: the directories that its journal says were moved away, one per line.
kr_moved_by() {
  local moved
  awk -F'\t' 'index($3, "aside ") == 1 { sub(/^aside .* \//, "/", $3); print $3 }' "$1/journal" 2>/dev/null |
    while IFS= read -r moved; do [ ! -d "$moved" ] || echo "$moved"; done
}

# kr_is_run_file NAME: succeed if runs give that name to an entry of their directory.
kr_is_run_file() {
  case $1 in
    .byte | files | files.part | format | journal | mail.list | objects | sha256 | written) ;;
    addon-*.json | etcd-record-*.json | extension-apiserver-authentication.json | kubeadm-config.json) ;;
    node-*.json | pod-*.json | secret-*.json | volumeattachment-*.json) ;;
    etcd-copy | etcd-member.sha256 | etcd-owners | etcd-snapshot.db | etcd-snapshot.db.part*) ;;
    kubeadm-upgrade-*.log* | patches) ;;
    bridge-address | firewall-close* | image-*.tar | unfinished-* | work | work.*[0-9]) ;;
    *) return 1 ;;
  esac
}

# kr_has_foreign_file DIR: succeed if somebody has added a file to the run directory.
kr_has_foreign_file() {
  local entry
  for entry in "$1"/* "$1"/.[!.]*; do
    if [ -e "$entry" ] && ! kr_is_run_file "${entry##*/}"; then return 0; fi
  done
  return 1
}

# kr_is_needed RUN: it has something that cannot be recreated, or may have.
kr_is_needed() {
  local place mark
  ! kr_too_new "$1" >/dev/null || return 0
  for place in $(kr_places "$1"); do
    ! kr_has_foreign_file "$place" || return 0
    grep -qE '	(encryption_[a-z_]*@|[^	]*	pack )' "$place/journal" 2>/dev/null && return 0
    for mark in "$place"/unfinished-*; do [ ! -e "$mark" ] || return 0; done
    # A power cut may have come between the move and its line in the journal.
    [ -z "$(find "$place/files" -type d -name 'member*' 2>/dev/null)$(kr_moved_by "$place")" ] || return 0
  done
  return 1
}

# kr_kib_of RUN
kr_kib_of() {
  local place
  for place in $(kr_places "$1"); do kr_limit 20 du -sk "$place" 2>/dev/null; done |
    awk '{ all += $1 } END { print all + 0 }'
}

kr_drop_run() {
  local place
  for place in $(kr_places "$1"); do rm -rf "$place" || kr_fail "could not remove $place"; done
}

# kr_is_used RUN: a process has one of its files open or mounted, such as an etcd that an operator has pointed there.
kr_is_used() {
  # shellcheck disable=SC2010 # the targets of links; busybox's find cannot match them
  grep -qsF -- "$1" /proc/[0-9]*/mountinfo || ls -l /proc/[0-9]*/fd 2>/dev/null | grep -qF -- "$1"
}

# kr_remove_run RUN: also what it has moved to other file systems, where the name of the run is in the path.
kr_remove_run() {
  local why place moves moved size
  [ -n "$(kr_places "$1")" ] || return 0
  ! why=$(kr_too_new "$1") || { kr_note "the saved files of run $1 are not removed: $why"; return; }
  ! kr_is_used "$1" || { kr_note "the saved files of run $1 are not removed, because a process uses them"; return; }
  # The undo of a restore must know that this data is gone, or it would take other data for it.
  for place in $(kr_places "$1"); do
    moves=$(grep -sE '	(aside .*/member /|returned )' "$place/journal") || continue
    printf '%s\n' "$moves" >>"${place%/*}/removed" || kr_fail "could not write ${place%/*}/removed"
    kr_flush "${place%/*}/removed"
  done
  for place in $(kr_places "$1"); do kr_moved_by "$place"; done | grep -F "kuberevive-$1" |
    while IFS= read -r moved; do
      rm -rf "$moved" || kr_fail "could not remove $moved"
      kr_did "removed $moved"
    done || exit $?
  size=$(kr_kib_of "$1")
  kr_drop_run "$1"
  kr_did "removed the saved files of run $1 ($(kr_mib "$size"))"
}

# kr_newest_first: the name of a run begins with its time. Runs that are dated after this one show that the clock has
# gone back. Their times cannot be compared with those before it, so the two groups take turns, as in history.py.
kr_newest_first() {
  local home run_dir
  for home in $KR_BACKUP_ROOTS; do
    kr_private "$home" || continue
    for run_dir in "$home"/????????T??????Z-????????; do
      case ${run_dir##*/} in *[!0-9a-fTZ-]*) ;; *) echo "${run_dir##*/}" ;; esac
    done
  done | sort -ru | awk -v run="$KR_RUN" '
    $0 == run { print 0, $0 }
    $0 < run { print 2 * ++earlier, $0 }
    $0 > run { print 2 * ++later + 1, $0 }' | sort -n | cut -d ' ' -f 2
}

kr_has_snapshot() { [ -e "/var/lib/kuberevive/$1/etcd-snapshot.db" ] && kr_private /var/lib/kuberevive; }

# kr_expire_snapshot RUN DAYS: it contains every Secret of its day.
kr_expire_snapshot() {
  local snapshot
  snapshot=/var/lib/kuberevive/$1/etcd-snapshot.db
  kr_has_snapshot "$1" && [ -n "$(find "$snapshot" -mtime "+$(($2 - 1))")" ] && rm -f "$snapshot" || return 0
  kr_note "removed the etcd snapshot of run $1, which is older than $2 days"
}

kr_prune() {
  local most number all snapshots needed earlier counts size
  most=$(kr_df /var/lib/kuberevive 2)
  most=$((${most:-0} / 10))
  [ "$most" -gt 0 ] && [ "$most" -lt $((KR_ARG_MIB * 1024)) ] || most=$((KR_ARG_MIB * 1024))
  number=0 all=0 snapshots=0 needed=''
  [ -z "$(kr_places "$KR_RUN")" ] || number=1
  for earlier in $(kr_newest_first); do
    counts=1
    [ "$earlier" = "$KR_RUN" ] || kr_expire_snapshot "$earlier" $((snapshots < 5 ? 90 : 30))
    if kr_has_snapshot "$earlier"; then
      snapshots=$((snapshots + 1))
      [ "$snapshots" -gt 1 ] || continue
      [ "$snapshots" -gt 5 ] || counts=0
    fi
    [ "$earlier" != "$KR_RUN" ] || continue
    ! kr_is_needed "$earlier" || { needed="$needed, $earlier"; continue; }
    size=$(kr_kib_of "$earlier")
    number=$((number + counts)) all=$((all + size))
    [ $((number * counts)) -gt "$KR_ARG_KEEP" ] || [ "$all" -gt "$most" ] || continue
    kr_drop_run "$earlier"
    all=$((all - size))
    kr_note "removed the saved files of run $earlier ($(kr_mib "$size"))"
  done
  [ -z "$needed" ] || kr_value needed "${needed#, }"
}

# kr_remove_workplaces: a repair that was killed has left its temporary directory, with a snapshot or images in it.
# This run holds the lock, so no other repair is at work. A backup may be, and the next backup removes its own.
kr_remove_workplaces() {
  local left
  kr_private /var/lib/kuberevive || return 0
  for left in /var/lib/kuberevive/.restore-????????T??????Z-???????? \
    /var/lib/kuberevive/.images-????????T??????Z-????????; do
    [ -d "$left" ] && [ "${left%"$KR_RUN"}" = "$left" ] || continue
    rm -rf "$left" && kr_note "removed $left, which an interrupted run had left"
  done
}

{
  for kr_named in ${KR_ARG_REMOVE:-}; do kr_remove_run "$kr_named"; done
  [ "$KR_ARG_KEEP" = 0 ] || kr_prune
  kr_remove_workplaces
} </dev/null
