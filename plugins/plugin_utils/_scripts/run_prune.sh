# shellcheck shell=sh
# Removes the backups of old runs: all but those of the newest KR_ARG_KEEP, and of these the oldest until all take at
# most KR_ARG_MIB and a tenth of the disk. The five newest snapshots of etcd only go for their size. Always kept: the
# backups of this run, the newest snapshot, and what cannot be recreated: data that was moved away, mails, encryption
# keys.
KR_HOME=/var/lib/kuberevive

# kr_is_needed DIR: it has something that cannot be recreated.
kr_is_needed() {
  grep -qE '	(encryption_[a-z_]*@|[^	]*	pack )' "$1/journal" 2>/dev/null && return 0
  # A power cut may have come between the move and its line in the journal.
  [ -z "$(find "$1/files" -type d -name 'member*' 2>/dev/null)" ] || return 0
  awk -F'\t' 'index($3, "aside ") == 1 { sub(/^aside .* \//, "/", $3); print $3 }' "$1/journal" 2>/dev/null |
    while IFS= read -r kr_moved; do [ ! -d "$kr_moved" ] || echo "$kr_moved"; done | grep -q .
}

kr_prune() {
  kr_private "$KR_HOME" || return 0
  kr_most=$(kr_df "$KR_HOME" 2)
  kr_most=$((${kr_most:-0} / 10))
  [ "$kr_most" -lt $((KR_ARG_MIB * 1024)) ] || kr_most=$((KR_ARG_MIB * 1024))
  kr_number=0 kr_all=0 kr_snapshots=0
  [ ! -d "$KR_HOME/$KR_RUN" ] || kr_number=1
  # The name of a run begins with its time.
  kr_newest_first=
  for kr_of in "$KR_HOME"/????????T??????Z-????????; do
    case ${kr_of##*/} in *[!0-9a-fTZ-]*) ;; *) kr_newest_first="${kr_of##*/} $kr_newest_first" ;; esac
  done
  for kr_of in $kr_newest_first; do
    kr_counts=1
    if [ -e "$KR_HOME/$kr_of/etcd-snapshot.db" ]; then
      kr_snapshots=$((kr_snapshots + 1))
      [ "$kr_snapshots" -gt 1 ] || continue
      [ "$kr_snapshots" -gt 5 ] || kr_counts=0
    fi
    [ "$kr_of" != "$KR_RUN" ] && ! kr_is_needed "$KR_HOME/$kr_of" || continue
    kr_size=$(kr_limit 20 du -sk "$KR_HOME/$kr_of" 2>/dev/null | cut -f1)
    kr_number=$((kr_number + kr_counts)) kr_all=$((kr_all + ${kr_size:-0}))
    [ $((kr_number * kr_counts)) -gt "$KR_ARG_KEEP" ] || [ "$kr_all" -gt "$kr_most" ] || continue
    rm -rf "${KR_HOME:?}/$kr_of"
    kr_all=$((kr_all - ${kr_size:-0}))
    kr_note "removed the backups of run $kr_of ($(kr_mib "${kr_size:-0}"))"
  done
}
kr_prune </dev/null
