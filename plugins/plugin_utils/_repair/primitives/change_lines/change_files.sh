# shellcheck shell=sh
# Try each candidate ("way") for the files of KR_ARG_COMPONENT until the component comes up and stays up. If none works,
# restore the files.
# KR_ARG_PATHS, KR_ARG_SUMS: the files, and their checksums as inspected. KR_ARG_WAYS: the number of candidates.
# Candidate N has KR_ARG_TITLE_N, KR_ARG_CONTENTS_N (a line for each file, see kr_content), KR_ARG_PORT_N (where the
# component will listen) and, for etcd, KR_ARG_WAL_N (where the write-ahead log must be).
# KR_ARG_UNIT: empty for a static pod. KR_ARG_PROGRAM: the name of its process. KR_ARG_SOCKET: of the runtime.
# KR_ARG_HEALTHZ: of the kubelet. KR_ARG_ADDRESS … KR_ARG_KEY: as in kr_health.
# KR_ARG_POD: the UID of a static pod whose manifest stays, so that the kubelet would not restart it.
# KR_ARG_LASTING: why a part of the change cannot be taken back once a new process has listened on its port. The files
# then get KR_ARG_LEAST, which has only that part, instead of their earlier contents.
# Writes only: the component's own manifest, unit and configuration, or the file at which its connection fails.
# Needs: api.sh change_lines.sh kubelet_lib.sh runtime_lib.sh
# Optional: component contents_ healthz lasting least paths pod port port_ program runtime sums title_ unit wal_ ways

KR_STEADY=12 # seconds for which one process must work: longer than the pause before systemd or the kubelet restarts it

kr_nth() { printf '%s\n' "$1" | sed -n "$2p"; }

# kr_content PATH: print "=" and the file's content in base64, or "none" if there is no such file.
kr_content() { if [ -e "$1" ]; then echo "=$(base64 <"$1" | tr -d '\n')"; else echo none; fi; }

# kr_each_file LIST COMMAND: run the command with each path of KR_ARG_PATHS, that line of LIST, and its number.
kr_each_file() {
  local number path
  number=0
  while number=$((number + 1)) && path=$(kr_nth "$KR_ARG_PATHS" "$number") && [ -n "$path" ]; do
    "$2" "$path" "$(kr_nth "$1" "$number")" "$number" || return
  done
}

# kr_remember PATH SUM: refuse if the file has changed; else add its content to KR_OWN, and mode and owner to KR_RIGHTS.
kr_remember() {
  local model
  kr_need_sum "$1" "$2"
  model=$1
  [ -e "$1" ] || model=$(kr_kept "$1") # this run has removed the file, and takes that back
  KR_OWN=$KR_OWN$(kr_content "$1")$NL KR_RIGHTS=$KR_RIGHTS$(stat -L -c '%a %u:%g' "$model")$NL
}

kr_back_up_one() { kr_backup "$1"; }

# kr_give_content PATH CONTENT NUMBER: write or remove the file. CONTENT is in the format of kr_content.
kr_give_content() {
  local rights how model
  [ "$(kr_content "$1")" != "$2" ] || return 0
  if [ "$2" = none ]; then rm -f "$1" && kr_wrote "$1"; return; fi
  rights=$(kr_nth "$KR_RIGHTS" "$3") how=kr_put
  [ -n "$KR_ARG_UNIT${KR_ARG_POD:-}" ] || how=kr_put_manifest
  printf %s "${2#=}" | base64 -d | kr_write_as "$how" "$1" "${rights% *}" "${rights#* }" || return
  # A file that is as it was gets its time back, or the next run would take it for a recent edit.
  model=$(kr_saved_text "$1") || return 0
  [ "$(kr_content "$model")" != "$2" ] || touch -r "$model" "$1"
}

kr_systemctl() { kr_limit 60 systemctl "$@" >/dev/null 2>&1; }

# kr_give_contents CONTENTS: write all files, and restart the unit if there is one. The unit is stopped first, so that a
# killed run leaves it down for the next run to see.
kr_give_contents() {
  local written
  [ -z "$KR_ARG_UNIT" ] || kr_systemctl stop "$KR_ARG_UNIT.service"
  kr_each_file "$1" kr_give_content
  written=$?
  [ -z "${KR_ARG_POD:-}" ] || kr_restart_in_pod "$KR_ARG_PROGRAM" "$KR_ARG_POD"
  [ -n "$KR_ARG_UNIT" ] || return "$written"
  kr_systemctl daemon-reload
  kr_rt_before_start
  kr_systemctl reset-failed "$KR_ARG_UNIT.service"
  kr_systemctl start --no-block "$KR_ARG_UNIT.service"
  return "$written"
}

# kr_mind_serving: once a new process listens, it may write what only KR_ARG_LEAST can read. Then set KR_HAS_SERVED.
kr_mind_serving() {
  local pid
  [ -n "${KR_ARG_LASTING:-}" ] && [ -z "$KR_HAS_SERVED" ] || return 0
  pid=$(kr_its_pid) && [ "$pid" != "$KR_FIRST_PID" ] && kr_listens "$KR_ARG_PORT" || return 0
  KR_HAS_SERVED=yes KR_OWN=$KR_ARG_LEAST
}

kr_own_contents_back() {
  trap - EXIT
  kr_mind_serving
  kr_give_contents "$KR_OWN" ||
    kr_fail "the earlier files of $KR_ARG_PROGRAM could not be restored from $KR_BACKUP"
  kr_urge_back
}

kr_does_its_work() {
  [ -z "$KR_ARG_PORT" ] || kr_listens "$KR_ARG_PORT" || return 1
  case $KR_ARG_COMPONENT in
    runtime) kr_runtime_answers && kr_rt_serves_kubelet ;;
    kubelet) kr_kubelet_healthy "$KR_ARG_HEALTHZ" ;;
    kube-apiserver) ! kr_have curl || { kr_own_url && kr_ready_at 3 "$KR_URL"; } ;;
  esac
}

kr_its_pid() { kr_own_process "$KR_ARG_PROGRAM"; }

# kr_attempt: print a word that changes with each start of the component, even one that exits too soon to be seen.
kr_attempt() {
  if [ -z "$KR_ARG_UNIT" ]; then kr_pod_log "$KR_ARG_COMPONENT"; echo "$KR_LOG"; return; fi
  kr_limit 10 systemctl show --no-pager -p ExecMainPID "$KR_ARG_UNIT.service"
}

kr_is_attempted() { [ "$(kr_attempt)" != "$KR_LAST" ]; }

# kr_is_decided: succeed once one process has worked for long enough (sets KR_UP), or the component keeps exiting.
kr_is_decided() {
  if kr_is_attempted; then KR_LAST=$(kr_attempt) KR_STARTS=$((KR_STARTS + 1)); fi
  kr_mind_serving
  kr_tick
  if KR_PID=$(kr_its_pid) && kr_does_its_work; then
    [ "$KR_PID" = "$KR_WORKING" ] || KR_WORKING=$KR_PID KR_WORKS_SINCE=$KR_TICK
    [ $((KR_TICK - KR_WORKS_SINCE)) -ge "$KR_STEADY" ] && KR_UP=yes
    return
  fi
  KR_WORKING=
  [ -z "$KR_PID" ] || return 1
  [ "$KR_STARTS" -lt 3 ] || return 0
  [ -n "$KR_ARG_UNIT" ] || return 1
  case $(kr_limit 10 systemctl is-active "$KR_ARG_UNIT.service") in failed | inactive) ;; *) return 1 ;; esac
}

kr_loading() { kr_loaded "$KR_PID"; }

# kr_comes_up NUMBER: apply that candidate, and succeed if the component comes up and stays up.
kr_comes_up() {
  local contents
  eval "KR_ARG_PORT=\$KR_ARG_PORT_$1 contents=\$KR_ARG_CONTENTS_$1"
  KR_LAST=$(kr_attempt) KR_STARTS=0 KR_UP='' KR_WORKING='' KR_PID=''
  kr_give_contents "$contents" || exit 4
  if [ -n "$KR_ARG_UNIT" ]; then kr_between_polls
  else kr_urge_kubelet 30 replace "$KR_ARG_COMPONENT" kr_is_attempted; fi
  kr_wait_on kr_loading 0 120 "$KR_ARG_PROGRAM to come up and stay up" kr_is_decided && [ -n "$KR_UP" ]
}

# kr_has_data NUMBER: refuse if that candidate gives etcd no write-ahead log: etcd would start as a new, empty cluster.
kr_has_data() {
  local wal
  eval "wal=\$KR_ARG_WAL_$1"
  [ -z "$wal" ] || kr_limit 10 ls "$wal" 2>/dev/null | grep -q '\.wal$' ||
    kr_refuse empty_etcd "$wal contains no WAL, and etcd would start without its data"
}

# kr_record: journal what an undo has to know. An undo does not restart Docker, which may stop all containers.
kr_record() {
  [ "$KR_ARG_COMPONENT" != etcd ] || kr_journal "stops etcd"
  [ -z "${KR_ARG_POD:-}" ] || kr_journal "restart-in-pod $KR_ARG_PROGRAM $KR_ARG_POD"
  case $KR_ARG_UNIT in '' | docker) ;; *) kr_journal "try-restart $KR_ARG_UNIT.service" ;; esac
}

kr_change_files() {
  local title way
  kr_alone control_plane 300
  KR_OWN='' KR_RIGHTS='' KR_HAS_SERVED=''
  kr_each_file "$KR_ARG_SUMS" kr_remember
  for way in $(seq "$KR_ARG_WAYS"); do kr_has_data "$way"; done
  kr_each_file "" kr_back_up_one
  if [ -n "${KR_ARG_LASTING:-}" ]; then
    KR_FIRST_PID=$(kr_its_pid)
    kr_journal "lasting $KR_ARG_LASTING" # before the change, for the undo of a run that is killed
  fi
  kr_trap_signals
  trap kr_own_contents_back EXIT
  for way in $(seq "$KR_ARG_WAYS"); do
    eval "title=\$KR_ARG_TITLE_$way"
    kr_progress
    if kr_comes_up "$way"; then
      trap - EXIT
      kr_record
      kr_value way "$way"
      kr_did "$title: $KR_ARG_PROGRAM is running again"
      return
    fi
    kr_note "$title: $KR_ARG_PROGRAM did not stay up with that"
  done
  kr_own_contents_back
  if [ -n "$KR_HAS_SERVED" ]; then
    kr_value least yes
    kr_fail "$KR_ARG_PROGRAM did not stay up"
  fi
  kr_fail "$KR_ARG_PROGRAM did not come up, so its files are as they were"
}
kr_change_files </dev/null
