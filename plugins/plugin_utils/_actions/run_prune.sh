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
  awk -F'\t' 'index($3, "aside ") == 1 { sub(/^aside .* \//, "/", $3); print $3 }' "$1/journal" 2>/dev/null |
    while IFS= read -r kr_moved; do [ ! -d "$kr_moved" ] || echo "$kr_moved"; done
}

# kr_is_run_file NAME: succeed if runs give that name to an entry of their directory.
kr_is_run_file() {
  case $1 in
    .byte | files | files.part | format | journal | objects | sha256 | written) ;;
    addon-*.json | etcd-record-*.json | extension-apiserver-authentication.json | kubeadm-config.json) ;;
    node-*.json | pod-*.json | secret-*.json | volumeattachment-*.json) ;;
    etcd-copy | etcd-member.sha256 | etcd-owners | etcd-snapshot.db | etcd-snapshot.db.part*) ;;
    firewall-close* | image-*.tar | unfinished-* | work | work.*[0-9]) ;;
    *) return 1 ;;
  esac
}

# kr_has_foreign_file DIR: succeed if somebody has added a file to the run directory.
kr_has_foreign_file() {
  for kr_entry in "$1"/* "$1"/.[!.]*; do
    if [ -e "$kr_entry" ] && ! kr_is_run_file "${kr_entry##*/}"; then return 0; fi
  done
  return 1
}

# kr_is_needed RUN: it has something that cannot be recreated, or may have.
kr_is_needed() {
  ! kr_too_new "$1" >/dev/null || return 0
  for kr_place in $(kr_places "$1"); do
    ! kr_has_foreign_file "$kr_place" || return 0
    grep -qE '	(encryption_[a-z_]*@|[^	]*	pack )' "$kr_place/journal" 2>/dev/null && return 0
    for kr_mark in "$kr_place"/unfinished-*; do [ ! -e "$kr_mark" ] || return 0; done
    # A power cut may have come between the move and its line in the journal.
    [ -z "$(find "$kr_place/files" -type d -name 'member*' 2>/dev/null)$(kr_moved_by "$kr_place")" ] || return 0
  done
  return 1
}

# kr_kib_of RUN
kr_kib_of() {
  for kr_place in $(kr_places "$1"); do kr_limit 20 du -sk "$kr_place" 2>/dev/null; done |
    awk '{ all += $1 } END { print all + 0 }'
}

kr_drop_run() {
  for kr_place in $(kr_places "$1"); do rm -rf "$kr_place" || kr_fail "could not remove $kr_place"; done
}

# kr_is_used RUN: a process has one of its files open or mounted, such as an etcd that an operator has pointed there.
kr_is_used() {
  # shellcheck disable=SC2010 # the targets of links; busybox's find cannot match them
  grep -qsF -- "$1" /proc/[0-9]*/mountinfo || ls -l /proc/[0-9]*/fd 2>/dev/null | grep -qF -- "$1"
}

# kr_remove_run RUN: also what it has moved to other file systems, where the name of the run is in the path.
kr_remove_run() {
  [ -n "$(kr_places "$1")" ] || return 0
  ! kr_why=$(kr_too_new "$1") || { kr_note "the saved files of run $1 are not removed: $kr_why"; return; }
  ! kr_is_used "$1" || { kr_note "the saved files of run $1 are not removed, because a process uses them"; return; }
  # The undo of a restore must know that this data is gone, or it would take other data for it.
  for kr_place in $(kr_places "$1"); do
    kr_moves=$(grep -sE '	(aside .*/member /|returned )' "$kr_place/journal") || continue
    printf '%s\n' "$kr_moves" >>"${kr_place%/*}/removed" || kr_fail "could not write ${kr_place%/*}/removed"
    kr_flush "${kr_place%/*}/removed"
  done
  for kr_place in $(kr_places "$1"); do kr_moved_by "$kr_place"; done | grep -F "kuberevive-$1" |
    while IFS= read -r kr_moved; do
      rm -rf "$kr_moved" || kr_fail "could not remove $kr_moved"
      kr_did "removed $kr_moved"
    done || exit $?
  kr_size=$(kr_kib_of "$1")
  kr_drop_run "$1"
  kr_did "removed the saved files of run $1 ($(kr_mib "$kr_size"))"
}

# kr_newest_first: the name of a run begins with its time. Runs that are dated after this one show that the clock has
# gone back. Their times cannot be compared with those before it, so the two groups take turns, as in history.py.
kr_newest_first() {
  for kr_home in $KR_BACKUP_ROOTS; do
    kr_private "$kr_home" || continue
    for kr_of in "$kr_home"/????????T??????Z-????????; do
      case ${kr_of##*/} in *[!0-9a-fTZ-]*) ;; *) echo "${kr_of##*/}" ;; esac
    done
  done | sort -ru | awk -v run="$KR_RUN" '
    $0 == run { print 0, $0 }
    $0 < run { print 2 * ++earlier, $0 }
    $0 > run { print 2 * ++later + 1, $0 }' | sort -n | cut -d ' ' -f 2
}

kr_has_snapshot() { [ -e "/var/lib/kuberevive/$1/etcd-snapshot.db" ] && kr_private /var/lib/kuberevive; }

# kr_expire_snapshot RUN DAYS: it contains every Secret of its day.
kr_expire_snapshot() {
  kr_snapshot=/var/lib/kuberevive/$1/etcd-snapshot.db
  kr_has_snapshot "$1" && [ -n "$(find "$kr_snapshot" -mtime "+$(($2 - 1))")" ] && rm -f "$kr_snapshot" || return 0
  kr_note "removed the etcd snapshot of run $1, which is older than $2 days"
}

kr_prune() {
  kr_most=$(kr_df /var/lib/kuberevive 2)
  kr_most=$((${kr_most:-0} / 10))
  [ "$kr_most" -gt 0 ] && [ "$kr_most" -lt $((KR_ARG_MIB * 1024)) ] || kr_most=$((KR_ARG_MIB * 1024))
  kr_number=0 kr_all=0 kr_snapshots=0 kr_needed=''
  [ -z "$(kr_places "$KR_RUN")" ] || kr_number=1
  for kr_earlier in $(kr_newest_first); do
    kr_counts=1
    [ "$kr_earlier" = "$KR_RUN" ] || kr_expire_snapshot "$kr_earlier" $((kr_snapshots < 5 ? 90 : 30))
    if kr_has_snapshot "$kr_earlier"; then
      kr_snapshots=$((kr_snapshots + 1))
      [ "$kr_snapshots" -gt 1 ] || continue
      [ "$kr_snapshots" -gt 5 ] || kr_counts=0
    fi
    [ "$kr_earlier" != "$KR_RUN" ] || continue
    ! kr_is_needed "$kr_earlier" || { kr_needed="$kr_needed, $kr_earlier"; continue; }
    kr_size=$(kr_kib_of "$kr_earlier")
    kr_number=$((kr_number + kr_counts)) kr_all=$((kr_all + kr_size))
    [ $((kr_number * kr_counts)) -gt "$KR_ARG_KEEP" ] || [ "$kr_all" -gt "$kr_most" ] || continue
    kr_drop_run "$kr_earlier"
    kr_all=$((kr_all - kr_size))
    kr_note "removed the saved files of run $kr_earlier ($(kr_mib "$kr_size"))"
  done
  [ -z "$kr_needed" ] || kr_value needed "${kr_needed#, }"
}

# kr_remove_workplaces: a repair that was killed has left its temporary directory, with a snapshot or images in it.
# This run holds the lock, so no other repair is at work. A backup may be, and the next backup removes its own.
kr_remove_workplaces() {
  kr_private /var/lib/kuberevive || return 0
  for kr_left in /var/lib/kuberevive/.restore-????????T??????Z-???????? \
    /var/lib/kuberevive/.images-????????T??????Z-????????; do
    [ -d "$kr_left" ] && [ "${kr_left%"$KR_RUN"}" = "$kr_left" ] || continue
    rm -rf "$kr_left" && kr_note "removed $kr_left, which an interrupted run had left"
  done
}

{
  for kr_named in ${KR_ARG_REMOVE:-}; do kr_remove_run "$kr_named"; done
  [ "$KR_ARG_KEEP" = 0 ] || kr_prune
  kr_remove_workplaces
} </dev/null
