# shellcheck shell=sh disable=SC2034 # the scripts read what these functions set
# Restores a data directory from an etcd file of KR_BYTES, with the copies of etcdctl and etcdutl in $KR_TEST_DIR/bin.
# The member is called KR_ARG_NAME, and is at KR_ARG_PEER_URLS. KR_ARG_BUMP: by how much the revision is raised.
# Optional: bump name peer_urls

export ETCDCTL_API=3 # dash before 0.5.11 does not export assignments before a function
KR_BIN_PLACES='/run /usr/local/lib /opt'

# kr_runs_in DIRECTORY: tests whether a program in the directory can be run.
kr_runs_in() { { echo '#!/bin/sh' >"$1/runs" && chmod 700 "$1/runs" && "$1/runs"; } 2>/dev/null; }

# kr_make_bin: makes $KR_TEST_DIR/bin for copies of programs. On a disk with noexec, that is a link to another disk.
kr_make_bin() {
  local place bin
  if kr_runs_in "$KR_TEST_DIR" && mkdir "$KR_TEST_DIR/bin"; then return 0; fi
  for place in $KR_BIN_PLACES; do
    kr_fits "$place" 229376 32768 && bin=$(mktemp -d "$place/.kuberevive-bin.XXXXXX" 2>/dev/null) || continue
    if kr_runs_in "$bin" && ln -s "$bin" "$KR_TEST_DIR/bin"; then return 0; fi
    rm -rf "$bin"
  done
  kr_refuse noexec "the programs of etcd cannot be run in $KR_TEST_DIR, nor in any of $KR_BIN_PLACES: one of these \
needs 256 MiB of free space, and a mount without noexec"
}

# kr_remove_test DIRECTORY: removes it, and the copies of programs that kr_make_bin has put on another disk.
kr_remove_test() {
  local bin
  bin=$(readlink "$1/bin")
  case ${bin##*/} in .kuberevive-bin.*) rm -rf "$bin" ;; esac
  rm -rf "$1"
}

# kr_tool WORD…: run etcdutl or etcdctl, whichever restores snapshots (etcdctl no longer does since 3.6).
kr_tool() { kr_bulk "restore of the etcd database" "$KR_BYTES" "$KR_TEST_DIR/bin/$KR_RESTORES" "$@"; }

# kr_find_restorer: set KR_RESTORES to the program that restores snapshots, and KR_CAN to its help text.
kr_find_restorer() {
  local name help
  KR_RESTORES='' KR_CAN=''
  for name in etcdctl etcdutl; do
    help=$(kr_limit 20 "$KR_TEST_DIR/bin/$name" snapshot restore --help 2>&1)
    case $help in *--skip-hash-check*) KR_RESTORES=$name KR_CAN=$help ;; esac
  done
  [ -n "$KR_RESTORES" ]
}

# kr_restore_file FILE FLAG…: restore the file into $KR_TEST_DIR/new, as a cluster of one.
kr_restore_file() {
  local cluster urls
  cluster=$(printf '%s\n' "$KR_ARG_PEER_URLS" | sed "s#^#$KR_ARG_NAME=#" | tr '\n' ',')
  urls=$(printf '%s\n' "$KR_ARG_PEER_URLS" | tr '\n' ',')
  # Watchers must not mistake a new revision for one they have seen.
  case ${KR_ARG_BUMP:+$KR_CAN} in
    *--bump-revision*) KR_BUMPED=yes; set -- "$@" --bump-revision "$KR_ARG_BUMP" --mark-compacted ;;
  esac
  # Without a token of its own, the first member gets its old IDs again, and old members that return overwrite its data.
  kr_tool snapshot restore "$@" --data-dir "$KR_TEST_DIR/new" --name "$KR_ARG_NAME" --initial-cluster-token "$KR_RUN" \
    --initial-cluster "${cluster%,}" --initial-advertise-peer-urls "${urls%,}" >"$KR_TEST_DIR/log" 2>&1
}

# kr_restored_status: read every page of the new database, and set KR_KEY_COUNT and KR_REVISION. Fail without keys.
kr_restored_status() {
  local said
  said=$(kr_tool snapshot status "$KR_TEST_DIR/new/member/snap/db" -w json 2>"$KR_TEST_DIR/log") || return
  KR_KEY_COUNT=$(printf '%s\n' "$said" | sed -n 's/.*"totalKey":\([0-9]*\).*/\1/p')
  KR_REVISION=$(printf '%s\n' "$said" | sed -n 's/.*"revision":\([0-9]*\).*/\1/p')
  [ "${KR_KEY_COUNT:-0}" -gt 0 ]
}

# kr_integer_at FILE OFFSET BYTES: print the integer that is stored there in the machine's byte order, as bbolt does it.
kr_integer_at() { od -An -j "$2" -N "$3" -t "u$3" "$1" | tr -d ' '; }

# kr_raise DATABASE: raise the revision where the tool could not, and add that to KR_REVISION. etcd continues at the
# revision of its last compaction if that is the highest, and rejects all earlier ones. That number is in the root page,
# which has no checksum. Fail without a change if it is not there, as in a database that was never compacted.
kr_raise() {
  local page meta top pages offset raised octal bits
  page=$(kr_integer_at "$1" 24 4) meta=0
  [ "${page:-0}" -ge 4096 ] && [ "$(kr_integer_at "$1" 16 4)" = 3977042669 ] || return 1
  [ "$(kr_integer_at "$1" 64 8)" -gt "$(kr_integer_at "$1" $((page + 64)) 8)" ] || meta=$page
  top=$(kr_integer_at "$1" $((meta + 32)) 8)
  pages=$(($(kr_integer_at "$1" $((top * page + 12)) 4) + 1))
  offset=$(dd if="$1" bs="$page" skip="$top" count="$pages" 2>/dev/null | od -An -v -t x1 | tr -d '\n' |
    awk -v key="$(printf finishedCompactRev | od -An -t x1 | tr -d '\n')" '
      (at = index($0, key)) && substr($0, at + 26 * 3, 3) == " 5f" && !index(substr($0, at + 1), key) {
        print (at - 1) / 3 + 18
      }')
  [ -n "$offset" ] || return 1
  raised=$((KR_REVISION + KR_ARG_BUMP)) octal=
  for bits in 56 48 40 32 24 16 8 0; do octal="$octal\\0$(printf %o $((raised >> bits & 255)))"; done
  printf %b "$octal" | dd of="$1" bs=1 seek=$((top * page + offset)) conv=notrunc 2>/dev/null || return 1
  KR_BUMPED=yes KR_REVISION=$raised
}
