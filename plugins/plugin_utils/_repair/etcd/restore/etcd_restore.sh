# shellcheck shell=sh
# Makes this node's etcd member the only one of its cluster while all others
# are held. The new data is made beside the old, which it replaces only when proven; the old is kept, and after any
# failure all is as it was, unless the data turns out to be damaged.
# KR_ARG_SOURCE: member, which runs: etcd itself does it with a copy (--force-new-cluster), and the copy must answer a
# linearizable read. KR_ARG_REVISION: what the member had; KR_ARG_ENDPOINT, KR_ARG_CA, KR_ARG_CERT, KR_ARG_KEY: how it
# is asked. Or database or snapshot, if none starts: etcd's tool makes new data of the file KR_ARG_DATABASE.
# KR_ARG_ORIGIN: the file from which that one was salvaged; what is in it has been checked.
# KR_ARG_BUMP: by how much the revision is raised. KR_ARG_UNFENCED: some members could not be held; a survivor then
# keeps its cluster ID and its revision, so that they learn of their removal if they ever return.
# KR_ARG_REHEARSAL: nothing is stopped or replaced. tools: there are room and a program for it; whole: the file can be
# restored, too.
# KR_ARG_ARCHIVED: the file is from a backup.
# Needs: etcd_hold.sh etcd_tools.sh etcd_user.sh etcd_keep.sh
# Optional: apiserver_manifest archived bump ca cert data_dir database endpoint held_dir key manifest origin peer_urls
# Optional: rehearsal revision runtime source unfenced

KR_TEST_DIR=$KR_ARG_DATA_DIR/kuberevive-restore
KR_TEST_PID='' KR_STOPPED='' KR_TAKEN='' KR_MADE='' KR_DAMAGED='' KR_BUMPED=''

# kr_take_program: copy the running etcd's binary, flags and variables, which are gone once its container stops.
kr_take_program() {
  local pid
  kr_some kr_etcd_pids || [ -n "$KR_UNIT" ] || [ "$(kr_unit_activity kubelet)" = active ] ||
    kr_refuse not_running "neither etcd nor the kubelet runs on this node: $(kr_log_reason kubelet)"
  kr_wait 60 "etcd to run" kr_some kr_etcd_pids ||
    kr_refuse not_running "etcd does not run on this node, and its program is needed: $(kr_log_reason kubelet)"
  pid=$(kr_etcd_pids | head -n 1)
  tr '\000' '\n' <"/proc/$pid/cmdline" >"$KR_TEST_DIR/flags"
  # etcd does not start if a variable and a flag set the same, and these flags are given to the copy.
  tr '\000' '\n' <"/proc/$pid/environ" | grep '^ETCD_' |
    grep -vE '^ETCD_(DATA_DIR|WAL_DIR|FORCE_NEW_CLUSTER|LISTEN_(CLIENT|PEER)_URLS)=' >"$KR_TEST_DIR/settings"
  kr_take_config "$pid"
  if ! cp "/proc/$pid/exe" "$KR_TEST_DIR/bin/etcd" ||
    ! kr_limit 20 "$KR_TEST_DIR/bin/etcd" --version >/dev/null 2>&1; then
    kr_refuse program "the program of etcd cannot be run outside of its container"
  fi
}

# kr_take_config PID: copy the member's --config-file without the settings that kr_try adds. With such a file, etcd
# ignores flags and variables.
kr_take_config() {
  local file
  file=$(sed -n -e 's/^ETCD_CONFIG_FILE=//p' -e 's/^--*config-file=//p' -e '/^--*config-file$/{n;p;}' \
    "$KR_TEST_DIR/settings" "$KR_TEST_DIR/flags" | tail -n 1)
  [ -n "$file" ] || return 0
  awk '/^[^ \t#-]/ { ours = /^(data-dir|wal-dir|force-new-cluster|listen-(client|peer)-urls) *:/ } !ours' \
    "/proc/$1/root$file" >"$KR_TEST_DIR/config" && grep -q '^[a-z-]*:' "$KR_TEST_DIR/config" ||
    kr_refuse config_file "$file, the configuration of etcd, is unreadable, or not YAML with one setting per line"
  printf 'etcd\n--config-file=%s\n' "$KR_TEST_DIR/config" >"$KR_TEST_DIR/flags"
  : >"$KR_TEST_DIR/settings"
}

kr_copy() {
  cp -a --reflink=auto "$KR_ARG_DATA_DIR/member" "$KR_TEST_DIR/" 2>/dev/null ||
    { rm -rf "$KR_TEST_DIR/member" && cp -a "$KR_ARG_DATA_DIR/member" "$KR_TEST_DIR/"; }
}

# kr_try: start the member's own program on the copy, as a cluster of one. Of a repeated flag the last one counts.
kr_try() {
  local peer word
  peer=$(printf '%s\n' "$KR_ARG_PEER_URLS" | head -n 1)
  set --
  while IFS= read -r word; do set -- "$@" "$word"; done <"$KR_TEST_DIR/flags"
  shift
  for word in "data-dir=$KR_TEST_DIR" "wal-dir=$KR_TEST_DIR/member/wal" force-new-cluster=true \
    "listen-client-urls=$KR_ARG_ENDPOINT" "listen-peer-urls=${peer%%:*}://127.0.0.1:${peer##*:}"; do
    if [ -f "$KR_TEST_DIR/config" ]; then printf '%s: %s\n' "${word%%=*}" "${word#*=}" >>"$KR_TEST_DIR/config"
    else set -- "$@" "--$word"; fi
  done
  (
    # shellcheck disable=SC2163 # each line is NAME=VALUE
    while IFS= read -r word; do export "$word"; done <"$KR_TEST_DIR/settings"
    exec "$KR_TEST_DIR/bin/etcd" "$@"
  ) >"$KR_TEST_DIR/log" 2>&1 9>&- &
  KR_TEST_PID=$!
}

# kr_ask_test_etcd SECONDS count|keys: ask the test etcd for the number or the names of all keys.
kr_ask_test_etcd() {
  KR_ETCD_CA=$KR_ARG_CA KR_ETCD_CERT=$KR_ARG_CERT KR_ETCD_KEY=$KR_ARG_KEY
  kr_etcd_request "$1" -f \
    -d "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"$2_only\":true}" "$KR_ARG_ENDPOINT/v3/kv/range" 2>/dev/null
}
# kr_number NAME: print that numeric field of KR_TEST_ANSWER, which kr_reads sets.
kr_number() { printf '%s\n' "$KR_TEST_ANSWER" | sed -n "s/.*\"$1\":\"\([0-9]*\)\".*/\1/p"; }
kr_reads() {
  KR_TEST_ANSWER=$(kr_ask_test_etcd $((10 + KR_BYTES / 104857600)) count) && [ -n "$(kr_number revision)" ]
}
kr_reads_or_ended() { kr_reads || ! kr_is_running "$KR_TEST_PID"; }
kr_test_loaded() { kr_loaded "$KR_TEST_PID"; }

# kr_test_whole: fail unless the copy has /namespaces/kube-system (the patterns are its base64 behind any prefix). A
# torn page can cut off the old keys, and etcd starts with the rest. Such a member stays stopped, so that the next run
# offers another source.
kr_test_whole() {
  local words
  kr_ask_test_etcd $((120 + KR_BYTES / 10485760)) keys >"$KR_TEST_DIR/keys" ||
    kr_fail "the keys of the copy could not be listed"
  ! grep -qE 'L25hbWVzcGFjZXMva3ViZS1zeXN0|bmFtZXNwYWNlcy9rdWJlLXN5c3Rl|YW1lc3BhY2VzL2t1YmUtc3lzdGVt' \
    "$KR_TEST_DIR/keys" || return 0
  KR_STOPPED='' KR_DAMAGED=$(stat -L -c '%s %Y %n' "$KR_ARG_DATA_DIR/member/snap/db")
  words="the data has only $KR_KEY_COUNT keys, and no namespace kube-system"
  kr_member_note "unusable $words"
  kr_fail "$words: this member stays stopped, and the next run offers another source"
}

# kr_test_prove: verify the revision and the keys of the test etcd, then stop it.
# Sets KR_REVISION and KR_KEY_COUNT.
kr_test_prove() {
  kr_wait_on kr_test_loaded "$KR_BYTES" 180 "the start of etcd with the copy of its data" kr_reads_or_ended
  kr_reads ||
    kr_fail "etcd does not start as a cluster of one member: $(tail -n 1 "$KR_TEST_DIR/log" | kr_redact 300)"
  KR_REVISION=$(kr_number revision) KR_KEY_COUNT=$(kr_number count) # which is left out if it is 0
  [ "$KR_REVISION" -ge "$KR_ARG_REVISION" ] && [ "${KR_KEY_COUNT:-0}" -gt 0 ] ||
    kr_fail "the copy has ${KR_KEY_COUNT:-0} keys at revision $KR_REVISION, but the member was at revision \
$KR_ARG_REVISION"
  kr_test_whole
  kr_note "the copy of the data answers: revision $KR_REVISION, $KR_KEY_COUNT keys"
  kill "$KR_TEST_PID"
  wait "$KR_TEST_PID"
  KR_TEST_PID=
}

# kr_take_tools: copy etcdutl and etcdctl from etcd's image, which need not run for that, or else from the node.
kr_take_tools() {
  local image name
  image=$(kr_images_in "$KR_ARG_MANIFEST" "$KR_HELD_ETCD" | head -n 1)
  mkdir "$KR_IMAGE"
  [ -n "$KR_UNIT" ] || [ -z "$image" ] || kr_rt_extract "$image" "$KR_IMAGE" kr_take_from_image
  for name in etcdutl etcdctl; do
    [ -x "$KR_TEST_DIR/bin/$name" ] || ! kr_have "$name" ||
      cp "$(command -v "$name")" "$KR_TEST_DIR/bin/$name"
  done
}

kr_take_from_image() {
  local name dir
  for name in etcdutl etcdctl; do
    for dir in usr/local/bin usr/bin; do
      [ ! -f "$KR_IMAGE/$dir/$name" ] || cp -L "$KR_IMAGE/$dir/$name" "$KR_TEST_DIR/bin/$name"
    done
  done
}

kr_choose_tool() { kr_take_tools; kr_find_restorer; }

kr_minor_version() { sed -n '1s/^[^0-9]*\([0-9]*\.[0-9]*\).*/\1/p'; }

# kr_bump KIB: raise the revision of the verified copy, into whose database etcd has replayed its log. Without a
# tool of the same version, or without room, the copy is used as it is, and the kubelets are restarted instead.
kr_bump() {
  local proven_at
  [ -z "${KR_ARG_UNFENCED:-}" ] && kr_fits "$KR_TEST_DIR" $((${1:-0} + 262144)) || return 0
  kr_choose_tool || return 0
  [ "$(kr_tool version | kr_minor_version)" = "$("$KR_TEST_DIR/bin/etcd" --version | kr_minor_version)" ] || return 0
  proven_at=$KR_REVISION
  if kr_restore_file "$KR_TEST_DIR/member/snap/db" --skip-hash-check && kr_restored_status &&
    { [ -n "$KR_BUMPED" ] || kr_raise "$KR_TEST_DIR/new/member/snap/db"; } &&
    [ "${KR_REVISION:-0}" -ge $((proven_at + KR_ARG_BUMP)) ]; then
    mv "$KR_TEST_DIR/member" "$KR_TEST_DIR/replayed" && mv "$KR_TEST_DIR/new/member" "$KR_TEST_DIR/member" ||
      kr_fail "could not move $KR_TEST_DIR/new/member"
    kr_note "raised the revision to $KR_REVISION, so that all clients read their objects again"
  else
    KR_BUMPED='' KR_REVISION=$proven_at
    rm -rf "$KR_TEST_DIR/new"
    kr_note "the revision could not be raised: $(tail -n 1 "$KR_TEST_DIR/log" | kr_redact 300)"
  fi
}

kr_has_kube_system() { tr '\000' '\n' <"$KR_TEST_DIR/new/member/snap/db" | grep -qF /namespaces/kube-system; }

# kr_from_database: restore KR_ARG_DATABASE into $KR_TEST_DIR/member, and verify that it is Kubernetes' data.
kr_from_database() {
  # A snapshot ends with its checksum; a database that was copied has none.
  case $KR_ARG_SOURCE:$(($(stat -L -c %s "$KR_ARG_DATABASE") % 512)) in
    *:32) ;;
    database:* | *:0) set -- --skip-hash-check ;;
    *) echo "error: it ends in the middle of a page" >"$KR_TEST_DIR/log"; kr_not_restored 1 ;;
  esac
  kr_restore_file "$KR_ARG_DATABASE" "$@" && kr_restored_status || kr_not_restored "$?"
  # Not the etcd for events, or that of a network plugin. Kubernetes lets nobody delete this namespace.
  echo "error: it has no namespace kube-system" >"$KR_TEST_DIR/log"
  [ -n "${KR_ARG_ORIGIN:-}" ] || kr_bulk "search for the namespace kube-system" "$KR_BYTES" kr_has_kube_system ||
    kr_not_restored "$?"
  [ -z "${KR_ARG_ORIGIN:-}" ] || KR_BUMPED=yes # the controller has written it with higher revisions
  [ -n "$KR_BUMPED" ] || kr_raise "$KR_TEST_DIR/new/member/snap/db" || :
  mv "$KR_TEST_DIR/new/member" "$KR_TEST_DIR/member" || kr_fail "could not move $KR_TEST_DIR/new/member"
  kr_note "restored ${KR_ARG_ORIGIN:-$KR_ARG_DATABASE}: $KR_KEY_COUNT records, with the old versions of keys"
}

# kr_not_restored RC: fail the step. Unless time, space or memory ran out, note the file as damaged, so that the next
# run offers another one.
kr_not_restored() {
  local words idle
  words=$(grep -E 'panic|rror' "$KR_TEST_DIR/log" | head -n 1 | cut -c1-300)
  idle=$(kr_df "$KR_TEST_DIR" 4) # the log is on the same disk, so it may not say that this is full
  [ "${idle:-0}" -ge 16384 ] || words="no space left in $KR_ARG_DATA_DIR"
  [ "$1" -ne 124 ] || words=$(kr_stalled "$1")
  case $1:$words in
    12[4-9]:* | 13[0-9]:* | 14[0-9]:* | *'no space left'* | *'annot allocate memory'*) ;;
    *) KR_DAMAGED=$(stat -L -c '%s %Y %n' "$KR_ARG_DATABASE") ;;
  esac
  kr_fail "$KR_ARG_DATABASE could not be restored: ${words:-it has no keys}; the next run offers another source"
}

# kr_test_swap: replace the member's data with the new data, by two renames. If the step is interrupted between them,
# kr_end_test does the second.
kr_test_swap() {
  local model owner uid
  model=$KR_ARG_DATA_DIR/member
  [ -e "$model" ] || model=$KR_ARG_DATA_DIR
  # This file tells the next run that the cluster continues here, even if this run fails.
  echo "$KR_RUN $(stat -L -c '%s %Y %n' "${KR_ARG_ORIGIN:-$KR_ARG_DATABASE}")" >"$KR_TEST_DIR/member/restored-from" ||
    kr_fail "could not write to $KR_TEST_DIR"
  # Clients that run for longer may wait for changes after revisions that are lost.
  if [ -n "$KR_BUMPED" ]; then kr_value bumped yes; else date +%s >>"$KR_TEST_DIR/member/restored-from"; fi
  owner=$(stat -L -c %u:%g "$model")
  if uid=$(kr_etcd_uid); then owner=$uid:${owner#*:}; kr_give_data_dir "$uid"; fi
  chown -R "$owner" "$KR_TEST_DIR/member" || kr_fail "chown $KR_TEST_DIR/member failed"
  sync
  kr_left
  kr_journal "restored etcd at revision ${KR_REVISION:-0}"
  KR_TAKEN=1
  [ ! -e "$KR_ARG_DATA_DIR/member" ] || kr_member_move_away
  mv "$KR_TEST_DIR/member" "$KR_ARG_DATA_DIR/member" || kr_fail "could not move $KR_TEST_DIR/member to $KR_ARG_DATA_DIR"
  KR_MADE=1
  kr_did "made the etcd member of this node the only one of its cluster"
}

# kr_end_test: clean up on exit, and release etcd and its API server if this step has stopped or restored them.
kr_end_test() {
  if [ -n "$KR_TEST_PID" ]; then kill "$KR_TEST_PID" 2>/dev/null; wait "$KR_TEST_PID" 2>/dev/null; fi
  if [ -n "$KR_TAKEN" ] && [ ! -e "$KR_ARG_DATA_DIR/member" ]; then
    mv "$KR_TEST_DIR/member" "$KR_ARG_DATA_DIR/member"
  fi
  [ -n "$KR_TAKEN" ] || kr_value kept yes # the old data is in its place
  if ! grep -qF " $KR_IMAGE " /proc/self/mounts || umount "$KR_IMAGE"; then kr_remove_test "$KR_TEST_DIR"; fi
  if [ -n "$KR_STOPPED$KR_MADE" ]; then
    (kr_back "$KR_UNIT" "$KR_HELD_ETCD" "$KR_ARG_MANIFEST")
    [ -z "$KR_API_UNIT$KR_HELD_API" ] || (kr_back "$KR_API_UNIT" "$KR_HELD_API" "$KR_ARG_APISERVER_MANIFEST")
    kr_tidy
  fi
  if [ -n "$KR_DAMAGED" ] && mkdir -p "$KR_ARG_HELD_DIR"; then
    printf '%s\n' "$KR_DAMAGED" >>"$KR_ARG_HELD_DIR/etcd-damaged"
  fi
  kr_again
}

kr_alone control_plane 300
kr_have curl || kr_refuse no_curl "there is no curl on this node to query etcd with: install it"
kr_in_one_piece
kr_data=$KR_ARG_DATA_DIR/member
if [ "$KR_ARG_SOURCE" != member ]; then
  kr_data=$KR_ARG_DATABASE
  [ -d "$KR_ARG_DATA_DIR" ] || { mkdir -p "$KR_ARG_DATA_DIR" && chmod 700 "$KR_ARG_DATA_DIR"; }
fi
kr_need=$(kr_limit 60 du -Lsk "$kr_data" | cut -f1)
KR_BYTES=$((${kr_need:-0} * 1024))
kr_room "$KR_ARG_DATA_DIR" $((${kr_need:-0} + 131072)) "" "a copy of the etcd data"
# After a power cut between the two renames, that is the proven data: the inspection offers it as a source.
[ -e "$KR_ARG_DATA_DIR/member/snap/db" ] || [ ! -f "$KR_TEST_DIR/member/restored-from" ] ||
  KR_TEST_DIR=$KR_TEST_DIR-$KR_RUN
KR_IMAGE=$KR_TEST_DIR/image-$(date +%s)-$$ # containerd 2.2 does not mount an image at the same path twice
trap kr_end_test EXIT
kr_remove_test "$KR_TEST_DIR"
mkdir "$KR_TEST_DIR" || kr_refuse no_room "could not create $KR_TEST_DIR"
kr_make_bin
if [ "$KR_ARG_SOURCE" = member ]; then kr_take_program
elif ! kr_choose_tool; then
  kr_refuse no_tool "there is no etcdutl in the image of etcd, and none on this node: install it"
fi
if [ -n "${KR_ARG_REHEARSAL:-}" ]; then
  [ "$KR_ARG_REHEARSAL" != whole ] || kr_from_database
  echo @done
  exit 0
fi
if kr_startable "$KR_UNIT" "$KR_ARG_MANIFEST"; then KR_STOPPED=1; fi # one that was held stays so after a failure
kr_hold
kr_keep_member
if [ "$KR_ARG_SOURCE" = member ]; then
  kr_bulk "copy of the etcd data" "$KR_BYTES" kr_copy || kr_fail "the etcd data could not be copied to $KR_TEST_DIR"
  kr_try
  kr_test_prove
  kr_bump "$kr_need"
else
  kr_from_database
fi
kr_test_swap
# The scheduler of a rebuilt node has had no API server since it started, and waits up to a minute between its attempts
# by now. The kubelet starts a new one.
# shellcheck disable=SC2046 # a list of pids
[ -z "${KR_ARG_ARCHIVED:-}" ] || kill $(kr_own_pids kube-scheduler static) 2>/dev/null || :
