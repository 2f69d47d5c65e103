# shellcheck shell=sh
# The test restore of a backup, in the place KR_ARG_PLACE that backup_work.sh keeps. Its processes have other names
# than the node's own, and a network namespace with only a loopback interface. KR_ARG_DO:
# begin     creates the test restore's directory
# programs  copies the programs of the running etcd there, and says their names
# etcd      starts etcd from KR_ARG_FILE with the variable KR_ARG_ARCH, and says its reply to the request KR_ARG_BODY
# api       starts the program of the running kube-apiserver with KR_ARG_FLAGS. Its root is in memory, and has only
#           KR_ARG_FILES ("=BASE64 PATH"), the running server's KR_ARG_SOCKETS, and the node's libraries
# list      reads each PATH?QUERY of KR_ARG_PATHS page by page. For path N it says "list_N CODE COUNT WHY", and with
#           KR_ARG_WHOLE each row as row_N_M
# change    sends KR_ARG_BODY with the method KR_ARG_METHOD to each of KR_ARG_PATHS
# Writes only: below KR_ARG_PLACE, and the directory of kr_make_bin.
# shellcheck disable=SC2034,SC2153 # lib.sh, list.sh and etcd_tools.sh read them; KR_ARG_DO is given
# Needs: etcd_tools.sh list.sh
# Requires: do place
# Optional: arch body certificate file files flags method name paths peer_urls sockets token whole
KR_NO_JOURNAL=1 KR_TEST_DIR=$KR_ARG_PLACE/trial
KR_TEST_ETCD=http://127.0.0.1:23800 KR_URL=https://trial.invalid:26443
KR_SPARE_KIB=204800 # of memory, and at least a twentieth: with less, the kubelet soon evicts pods

kr_test_begin() {
  mkdir "$KR_TEST_DIR" || kr_fail "could not create $KR_TEST_DIR"
  kr_make_bin
}

KR_TEST_LEAVES=102400 # KiB, also on a disk for which the kubelet evicts nothing

# kr_test_lend FILE NAME: copy a program into the test restore, or refuse if its disk has no room for it.
kr_test_lend() {
  local program_bytes
  program_bytes=$(stat -L -c %s "$1") || return 1
  kr_room "$KR_TEST_DIR/bin/" $((program_bytes / 1024 + 1)) 0 "a program of the test restore"
  cp -L "$1" "$KR_TEST_DIR/bin/$2"
}

# kr_test_copy PROGRAM NAME: copy the program of the node's own process, and set KR_PROGRAM_PID to that process.
kr_test_copy() {
  kr_wait 60 "$1 to be back from its restart" kr_own_process "$1"
  KR_PROGRAM_PID=$(kr_own_process "$1") || kr_fail "$1 does not run on this node, and its program is needed"
  [ -f "$KR_TEST_DIR/bin/$2" ] || kr_test_lend "/proc/$KR_PROGRAM_PID/exe" "$2" ||
    kr_fail "could not copy the program of $1"
}

kr_test_programs() {
  local beside name path
  kr_test_copy etcd trial
  kr_value arch "$(tr '\000' '\n' <"/proc/$KR_PROGRAM_PID/environ" | grep '^ETCD_UNSUPPORTED_ARCH=')"
  beside=$(readlink "/proc/$KR_PROGRAM_PID/exe")
  for name in etcdutl etcdctl; do
    for path in "/proc/$KR_PROGRAM_PID/root${beside%/*}/$name" "$(command -v "$name")"; do
      [ ! -f "$path" ] || { kr_test_lend "$path" "$name"; break; }
    done
  done
  kr_find_restorer || kr_fail "there is no etcdutl beside etcd, and none on this node: install it"
  kr_value programs "trial $KR_RESTORES"
}

kr_test_starves() {
  awk -v spare="$KR_SPARE_KIB" '/^MemTotal:/ { if ($2 / 20 > spare) spare = $2 / 20 }
    /^MemAvailable:/ { low = $2 < spare } END { exit !low }' /proc/meminfo
}

# kr_test_run NAME COMMAND…: run the command beyond the end of this script, with KR_ARG_FILES as its input. It is
# killed when NAME.wanted or the keeper of the place is gone, or memory gets short. NAME.runs exists until then.
kr_test_run() {
  local as_file keeper
  as_file=$KR_TEST_DIR/$1
  shift
  read -r keeper <"$KR_ARG_PLACE/keeper" && true >"$as_file.wanted" && true >"$as_file.runs" ||
    kr_fail "$KR_ARG_PLACE is gone"
  (
    trap - EXIT
    echo 1000 >/proc/self/oom_score_adj
    printf '%s\n' "${KR_ARG_FILES:-}" | env -i PATH="$PATH" GOGC=50 "$@" 2>"$as_file.log" &
    while kr_is_running "$!" && [ -e "$as_file.wanted" ] && kr_is_running "$keeper"; do
      ! kr_test_starves || { true >"$KR_TEST_DIR/starved"; break; }
      kr_between_polls
    done
    ! kr_is_running "$!" || kill -KILL "$!"
    wait
    rm -f "$as_file.runs"
  ) >/dev/null 2>&1 </dev/null 5<&- 8>&- 9>&- &
}

kr_test_check_memory() {
  [ ! -e "$KR_TEST_DIR/starved" ] || kr_fail "it was ended, because the node ran short of memory: give the node more"
}

# kr_test_network: set KR_TEST_NETWORK to the option with which nsenter joins the test restore's etcd. Fail for any
# other process.
kr_test_network() {
  # shellcheck disable=SC3013 # every shell of a node has -ef
  read -r KR_TEST_NETWORK 2>/dev/null <"$KR_TEST_DIR/pid" &&
    [ "/proc/$KR_TEST_NETWORK/exe" -ef "$KR_TEST_DIR/bin/trial" ] &&
    KR_TEST_NETWORK=--net=/proc/$KR_TEST_NETWORK/ns/net
}

# kr_test_curl SECONDS CURL_ARG…
kr_test_curl() {
  local seconds
  kr_test_network || { echo "curl: (7) the etcd of the test restore has ended"; return 1; }
  seconds=$1
  shift
  kr_limit $((seconds * 3)) nsenter "$KR_TEST_NETWORK" curl -sSg --noproxy '*' -m $((seconds * KR_FACTOR)) "$@"
}

# kr_test_ask SECONDS CURL_ARG…: ask the test restore's API server.
kr_test_ask() {
  kr_test_curl "$@" --cacert "$KR_TEST_DIR/ca" --resolve trial.invalid:26443:127.0.0.1 \
    -H "Authorization: Bearer $KR_ARG_TOKEN" -w '\n@code=%{http_code}\n' 2>&1
}

# kr_test_pages SECONDS ROWS TOKEN PATH…: as kr_api_pages, for paths that each have a query.
kr_test_pages() {
  local page_seconds query from path
  page_seconds=$1 query="pretty=0&limit=$2" from=${3:+&continue=$3}
  shift 3
  for path; do set -- "$@" "$KR_URL$path&$query$from"; from=''; shift; done
  kr_test_ask "$page_seconds" "$@" -i --stderr - \
    -H 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io,application/json'
}

kr_test_ask_etcd() { kr_test_curl 120 -f -d "$2" "$KR_TEST_ETCD/v3/$1"; }
kr_test_etcd_answers() { kr_test_ask_etcd maintenance/alarm '{"action":"GET"}'; }
kr_test_api_answers() { kr_test_ask 10 -f "$KR_URL/livez"; }
kr_test_settled() { [ ! -e "$KR_TEST_DIR/$1.runs" ] || "kr_test_$1_answers"; }
kr_test_etcd_loaded() { kr_loaded "$(cat "$KR_TEST_DIR/pid" 2>/dev/null)"; }

kr_test_etcd() {
  local tool said id
  trap '[ -e "$KR_ARG_PLACE/keeper" ] || rm -rf "$KR_ARG_PLACE"' EXIT # the restore creates a removed place again
  for tool in unshare nsenter mount chroot ip curl; do
    kr_have "$tool" || kr_fail "there is no $tool on this node: install it"
  done
  KR_BYTES=$(stat -c %s "$KR_ARG_FILE") || kr_fail "$KR_ARG_FILE is gone"
  kr_room "$KR_TEST_DIR" $((KR_BYTES / 1024 + 262144)) "$KR_TEST_LEAVES" "the test restore"
  chmod 700 "$KR_TEST_DIR"/bin/*
  kr_limit 20 "$KR_TEST_DIR/bin/trial" --version >/dev/null 2>&1 && kr_find_restorer ||
    kr_fail "the programs of etcd cannot be run on this node, outside of a container"
  KR_ARG_NAME=trial KR_ARG_PEER_URLS=http://127.0.0.1:23801
  kr_restore_file "$KR_ARG_FILE" && kr_restored_status ||
    kr_fail "the snapshot could not be restored: $(grep -E 'panic|rror' "$KR_TEST_DIR/log" | head -n 1 | cut -c1-300)"
  # shellcheck disable=SC2016 # the inner shell expands it
  kr_test_run etcd ${KR_ARG_ARCH:+"$KR_ARG_ARCH"} unshare -n \
    sh -c 'ip link set lo up && echo $$ >"$0/pid" && exec "$0/bin/trial" "$@"' "$KR_TEST_DIR" \
    --name trial --data-dir "$KR_TEST_DIR/new" --heartbeat-interval 20 --election-timeout 200 \
    --listen-client-urls "$KR_TEST_ETCD" --advertise-client-urls "$KR_TEST_ETCD" \
    --listen-peer-urls "$KR_ARG_PEER_URLS" --quota-backend-bytes $((KR_BYTES + 2147483648))
  kr_wait_on kr_test_etcd_loaded "$KR_BYTES" 180 "the start of etcd with the snapshot" kr_test_settled etcd
  kr_test_check_memory
  said=$(kr_test_etcd_answers 2>/dev/null) ||
    kr_fail "etcd does not start with the snapshot: $(tail -n 1 "$KR_TEST_DIR/etcd.log" | kr_redact 300)"
  # The snapshot has the alarms of its cluster, and no API server starts without a write.
  for id in $(printf '%s\n' "$said" | tr '{' '\n' | sed -n '/NOSPACE/s/.*"memberID": *"\([0-9]*\)".*/\1/p'); do
    kr_test_ask_etcd maintenance/alarm '{"action":"DEACTIVATE","alarm":"NOSPACE","memberID":"'"$id"'"}' >/dev/null
  done
  kr_value reply "$(kr_test_ask_etcd kv/txn "$KR_ARG_BODY" | tr -d '\n')"
}

# Runs in a mount namespace of its own, with the arguments TRIAL PID SOCKETS FLAG…. Its mounts are slaves, so that it
# keeps no volume of a pod busy. The links come after the files, so that no file is written through one.
# shellcheck disable=SC2016 # the inner shell expands it
KR_ENTER='set -e
  root=$0/root own=/proc/$1/root sockets=$2
  shift 2
  mount --make-rslave /
  mount -t tmpfs -o mode=700,size=256m trial "$root"
  while read -r data path; do
    mkdir -p "$root${path%/*}"
    printf %s "${data#=}" | base64 -d >"$root$path"
  done
  mkdir -p "$root/.trial/bin" "$root/proc" "$root/dev" "$root/tmp"
  for path in /dev/null /dev/urandom; do true >"$root$path"; mount --bind "$path" "$root$path"; done
  printf "%s\n" "$sockets" | while read -r path; do
    [ -z "$path" ] || { mkdir -p "$root${path%/*}"; ln -s "$own$path" "$root$path"; }
  done
  for path in /lib /lib64 /usr/lib /usr/lib64; do
    [ ! -d "$path" ] || { mkdir -p "$root$path"; mount --bind "$path/" "$root$path"; }
  done
  mount --bind "$0/bin/" "$root/.trial/bin"
  mount --rbind /proc "$root/proc"
  exec chroot "$root" /.trial/bin/trial-api "$@"'

kr_test_api() {
  local said
  kr_test_copy kube-apiserver trial-api
  mkdir -p "$KR_TEST_DIR/root" && printf %s "$KR_ARG_CERTIFICATE" >"$KR_TEST_DIR/ca" || kr_fail "$KR_TEST_DIR is full"
  kr_test_network || { kr_test_check_memory; kr_fail "the etcd of the test restore has ended"; }
  set -f
  IFS=$NL
  # shellcheck disable=SC2086 # one flag in each line
  set -- $KR_ARG_FLAGS
  unset IFS
  set +f
  kr_test_run api nsenter "$KR_TEST_NETWORK" unshare -m sh -c "$KR_ENTER" \
    "$KR_TEST_DIR" "$KR_PROGRAM_PID" "$KR_ARG_SOCKETS" "$@"
  kr_wait 300 "the start of the API server" kr_test_settled api
  kr_test_check_memory
  ! kr_test_api_answers >/dev/null || return 0
  said=$(grep -E '^([Ee]rror|panic|F[0-9]{4} )|"command failed"' "$KR_TEST_DIR/api.log" | head -n 1 | grep . ||
    kr_test_ask 10 "$KR_URL/livez" | grep '^\[-\]' || grep . "$KR_TEST_DIR/api.log" | tail -n 1)
  kr_fail "it does not start: $(printf '%s\n' "$said" | sed 's/^[EF][0-9][^]]*] //' | kr_redact 400 | tr '\n' ' ')"
}

kr_test_list() {
  set -f
  # shellcheck disable=SC2086 # paths without blanks
  kr_lists_within 86400 kr_pages kr_test_pages 120 $KR_ARG_PATHS | awk -v whole="${KR_ARG_WHOLE:-}" '
    /^[{]/ { rows++; if (whole != "") print "@value row_" lists + 0 "_" rows, $0; next }
    sub(/^@why=/, "") || /^curl: / { why = $0; next }
    sub(/^@code=/, "") { print "@value list_" lists++, $0, rows + 0, why; rows = 0; why = "" }' |
    if [ -n "${KR_ARG_WHOLE:-}" ]; then cat; else kr_redact 400; fi
  kr_test_check_memory
}

kr_test_change() {
  local path
  for path in $KR_ARG_PATHS; do
    kr_test_ask 60 -X "$KR_ARG_METHOD" -H 'Content-Type: application/merge-patch+json' \
      ${KR_ARG_BODY:+-d "$KR_ARG_BODY"} "$KR_URL$path" >/dev/null
    kr_progress
  done
}

"kr_test_$KR_ARG_DO"
