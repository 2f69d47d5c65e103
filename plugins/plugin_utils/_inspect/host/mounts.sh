# shellcheck shell=sh
# Find the mounts that do not answer, without waiting for them: a process that asks a dead FUSE file system may not even
# be killed. A node without such file systems starts no program.

# Print each mount of a server or of FUSE as "val remote POINT TYPE SERVER". Its source may hold a password.
# shellcheck disable=SC2016 # fields of awk
KR_REMOTE='
  FILENAME == "/proc/mounts" && $3 ~ /^(nfs4?|cifs|smb3|ceph|lustre|9p|virtiofs|fuse|fuse\..*)$/ {
    server = match($4, /(^|,)addr=[0-9A-Fa-f.:]+/) ? substr($4, RSTART, RLENGTH) : ""; sub(/.*=/, "", server)
    printf "val\tremote\t%s %s %s\n", $2, $3, (server == "" ? "-" : server)
  }'

# kr_mounts_ask <"POINT TYPE SERVER": ask up to 32 mounts side by side, and only one of each server, of which a node may
# have hundreds. Print the record mount_asked for each, and "mount_answer POINT STATUS ERROR" for those that end in
# time. XFS that was shut down still knows its size, so it is asked for its top directory.
kr_mounts_ask() {
  kr_servers=' ' kr_asked=0
  while read -r kr_point kr_type kr_server && [ "$kr_asked" -lt 32 ]; do
    case $kr_servers in *" $kr_type:$kr_server "*) continue ;; esac
    [ "$kr_server" = - ] || kr_servers="$kr_servers$kr_type:$kr_server "
    kr_asked=$((kr_asked + 1))
    kr_val mount_asked "$kr_point $kr_type $kr_server"
    {
      exec 2>/dev/null 8>&- # nothing may wait for a process that never ends
      kr_place=$kr_point
      case $kr_place in *\\*) kr_place=$(kr_unescaped "$kr_point") ;; esac
      if [ "$kr_type" = xfs ]; then set -- -L; else set -- -f; fi
      kr_answer=$(kr_limit 5 stat "$1" -c '' "$kr_place" 2>&1)
      kr_val mount_answer "$kr_point $? ${kr_answer##*: }"
    } </dev/null &
  done
}

# kr_mounts_silent RECORDS: ask the remote mounts among the records, and XFS whose top cannot be seen. Set
# KR_SILENT_MOUNTS to those that give no answer, or an error.
KR_SILENT_MOUNTS=
kr_mounts_silent() {
  case $1 in *"${TAB}remote$TAB"* | *' xfs r'*) kr_have timeout || return 0 ;; *) return 0 ;; esac
  kr_doubtful=$(printf '%s\n' "$1" | while read -r _ kr_key kr_point kr_one kr_two _; do
    case $kr_key:$kr_two in
      remote:*) printf '%s %s %s\n' "$kr_point" "$kr_one" "$kr_two" ;;
      mount:xfs) [ -e "$kr_point" ] || printf '%s xfs -\n' "$kr_point" ;;
    esac
  done)
  [ -n "$kr_doubtful" ] || return 0
  kr_answers=$(printf '%s\n' "$kr_doubtful" | kr_mounts_ask | kr_limit 4 cat)
  KR_SILENT_MOUNTS=$(printf '%s\n%s\n' "$kr_answers" "$kr_doubtful" | awk '
    $2 == "mount_asked" { asked[$3] = $5 == "-" ? $3 : $4 " " $5; how[asked[$3]] = "hangs" }
    $2 == "mount_answer" {
      how[asked[$3]] = $4 >= 124 ? "hangs" : $0 ~ /not connected|Input\/output|Stale|Host is down|abort/ ? "fails" : ""
      if (how[asked[$3]] == "fails") { error[$3] = $0; sub(/^[^ ]* [^ ]* /, "", error[$3]) }
    }
    $1 != "val" && ($1 in error || how[$3 == "-" ? $1 : $2 " " $3] == "hangs") { print $0, error[$1] }')
}

# kr_mounts_report: report each silent mount: POINT TYPE SERVER ERROR, without an error if the mount hangs.
kr_mounts_report() {
  [ -n "$KR_SILENT_MOUNTS" ] || return 0
  printf '%s\n' "$KR_SILENT_MOUNTS" | awk 'NR <= 200 { printf "val\tsilent_mount\t%s\n", $0 }'
}

# kr_mounts_hide PATH: succeed if the path is at or below a mount that does not answer.
kr_mounts_hide() {
  [ -n "$KR_SILENT_MOUNTS" ] || return 1
  kr_above=$1
  while [ -n "$kr_above" ]; do
    case $NL$KR_SILENT_MOUNTS in *"$NL$kr_above "*) return 0 ;; esac
    case $kr_above in */*) kr_above=${kr_above%/*} ;; *) break ;; esac
  done
  return 1
}

# kr_mounts_find SECONDS TOP TEST…: search one file system. find asks each mount point that it meets for its device, so
# the directories that contain a silent one are left out.
kr_mounts_find() {
  kr_seconds=$1 kr_from=$2
  shift 2
  kr_parents=$(printf '%s\n' "$KR_SILENT_MOUNTS" | awk 'NF { sub(/\/[^\/]*$/, "", $1); print ($1 == "" ? "/" : $1) }')
  for kr_parent in $kr_parents; do
    set -- -path "$(kr_unescaped "$kr_parent")" -prune -o "$@"
  done
  kr_limit "$kr_seconds" find "$kr_from" -xdev "$@"
}
