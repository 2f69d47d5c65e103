# shellcheck shell=sh
# The steps of a shutdown on one node. They run in a unit of their own, so they need no connection.
# A step begins when the controller releases it, or else when the time of the step before is over. It changes nothing
# that outlasts a boot, except the record and the log.
# KR_ARG_SCHEDULE: "STEP END" for each step, in seconds of /proc/uptime.
# KR_ARG_LATE: "UID STEP" for each pod that is no application.
# KR_ARG_HARD: the power must be off at the end of the last step, whatever still runs.
# Needs: shutdown_lib.sh
# Requires: runtime
# Optional: hard late schedule
KR_OFF=/run/kuberevive/shutdown/$KR_RUN
KR_OFF_SAVED=/var/lib/kuberevive

# kr_off_say note|problem TEXT
kr_off_say() { printf '%s %s %s\n' "$KR_OFF_STEP" "$1" "$2" >>"$KR_OFF/log"; }

# kr_off_await END COMMAND…: poll until the command succeeds. Fail at END.
kr_off_await() {
  until (shift; "$@"); do
    kr_tick
    [ "$KR_TICK" -lt "$1" ] || return 1
    sleep 0.2
  done
}

kr_off_ended() { [ ! -e "/proc/$1" ] || ! kr_is_running "$1"; }

# kr_off_within END COMMAND…: run a command that may hang beyond any signal. Fail if it still runs at END.
kr_off_within() {
  (shift; "$@") &
  kr_off_await "$1" kr_off_ended "$!"
}

# kr_off_save_record: put the record on the disk, and begin a new log there.
kr_off_save_record() {
  set -- "$KR_OFF_SAVED/shutdown.json"
  mkdir -p "$KR_OFF_SAVED" && true >"$KR_OFF_SAVED/shutdown.log" && cat "$KR_OFF/json" >"$1.new" &&
    kr_flush "$1.new" && mv -f "$1.new" "$1" && sync "$KR_OFF_SAVED" ||
    kr_off_say note "the record of this shutdown could not be saved"
}

kr_off_save_log() {
  sed -n "/^$KR_OFF_STEP /p" "$KR_OFF/log" >>"$KR_OFF_SAVED/shutdown.log"
  kr_flush "$KR_OFF_SAVED/shutdown.log" &
}

# kr_off_close WORD: end the log of this step, and copy that to the disk, which may hang.
kr_off_close() {
  echo "$KR_OFF_STEP $1" >>"$KR_OFF/log"
  kr_tick
  kr_off_within $((KR_TICK + 2)) kr_off_save_log
}

# kr_off_decoded TEXT: print a value of kr_fields as it was.
kr_off_decoded() {
  printf '%s\n' "$1" | awk -F % '{
    printf "%s", $1
    for (n = 2; n <= NF; n++) {
      code = index("123456789ABCDEF", substr($n, 1, 1)) * 16 + index("123456789ABCDEF", substr($n, 2, 1))
      printf "%c%s", code, substr($n, 3)
    }
  }'
}

# kr_off_get NAME: set KR_OFF_VALUE to that field of the container in KR_OFF_QUERY.
kr_off_get() {
  KR_OFF_VALUE=
  case $KR_OFF_QUERY in *[\ \&]"$1"=*) KR_OFF_VALUE=${KR_OFF_QUERY#*[ &]"$1"=} KR_OFF_VALUE=${KR_OFF_VALUE%%&*} ;; esac
}

# kr_off_file ID: store the container on stdin in the directory of its step.
kr_off_file() {
  IFS= read -r KR_OFF_QUERY
  kr_off_get uid
  [ -n "$KR_OFF_VALUE" ] || { kr_off_say problem "the container $1 could not be read, so it is not stopped"; return; }
  kr_turn=$(printf '%s\n' "$KR_ARG_LATE" | awk -v pod="$KR_OFF_VALUE" '$1 == pod { print $2 }')
  printf '%s\n' "$KR_OFF_QUERY" >"$KR_OFF/${kr_turn:-applications}/$1"
}

# kr_off_hook SECONDS ID: run the command of the container's preStop hook, if it has one.
kr_off_hook() {
  kr_off_get hook
  [ -n "$KR_OFF_VALUE" ] || return 0
  kr_words=$({ kr_off_decoded "$KR_OFF_VALUE"; echo; } | kr_fields hook 'word=exec.command.* call=httpGet.port')
  case $kr_words in
    'hook word='*) ;;
    'hook call='*) kr_off_say note "the preStop hook of $KR_OFF_NAME is an HTTP request, which is not sent"; return ;;
    *) return ;;
  esac
  kr_words="${kr_words#hook }&"
  while [ -n "$kr_words" ]; do
    kr_word=${kr_words%%&*} kr_words=${kr_words#*&}
    set -- "$@" "$(kr_off_decoded "${kr_word#word=}")"
  done
  kr_rt_exec "$@" >/dev/null 2>&1
}

# kr_off_container FILE: stop a container as the kubelet would: its hook, its stop signal, and KILL after its grace
# period. If the step is shorter than that period, the hook gets half of the step.
kr_off_container() {
  IFS= read -r KR_OFF_QUERY <"$1"
  KR_OFF_NAME=
  for kr_f in namespace pod name; do kr_off_get "$kr_f"; KR_OFF_NAME=${KR_OFF_NAME:+$KR_OFF_NAME/}$KR_OFF_VALUE; done
  kr_off_get pid; kr_pid=$KR_OFF_VALUE
  kr_off_get signal; kr_signal=$(kr_off_decoded "${KR_OFF_VALUE#SIG}")
  kr_off_get grace; kr_grace=${KR_OFF_VALUE:-30}
  # The container may have ended since it was listed, and another process may have its number.
  grep -qsF "${1##*/}" "/proc/${kr_pid:-0}/cgroup" || return 0
  # An API server has no data, and would wait a minute for its watches.
  case $KR_OFF_STEP:$KR_OFF_NAME in control_plane:*/kube-apiserver) kr_grace=0 ;; esac
  kr_tick
  kr_began=$KR_TICK kr_left=$((KR_OFF_END - 1 - KR_TICK))
  case $KR_OFF_STEP in
    applications | storage)
      kr_for_hook=$((kr_grace <= kr_left ? kr_grace : kr_left / 2))
      [ "$kr_for_hook" -le 0 ] || kr_off_within $((kr_began + kr_for_hook + 1)) kr_off_hook "$kr_for_hook" "${1##*/}" ;;
  esac
  kill "-${kr_signal:-TERM}" "$kr_pid" || kill -TERM "$kr_pid"
  kr_tick
  kr_due=$((kr_began + kr_grace + 1 > KR_TICK + 2 ? kr_began + kr_grace + 1 : KR_TICK + 2))
  ! kr_off_await $((kr_due < KR_OFF_END - 1 ? kr_due : KR_OFF_END - 1)) kr_off_ended "$kr_pid" || return 0
  kill -KILL "$kr_pid"
  case $KR_OFF_STEP:$((kr_due < KR_OFF_END)) in
    applications:1 | storage:1) kr_off_say note "$KR_OFF_NAME was killed after its grace period of $kr_grace s" ;;
    applications:0 | storage:0)
      kr_off_say problem "$KR_OFF_NAME was killed after $((KR_TICK - kr_began)) s of its grace period of $kr_grace s" ;;
  esac
  kr_off_await "$KR_OFF_END" kr_off_ended "$kr_pid"
}

# kr_off_stop [UNIT…]: stop the containers of this step, and these units, all at once.
kr_off_stop() {
  for kr_f; do kr_limit 600 systemctl stop "$kr_f.service" & done
  kr_off_await "$KR_OFF_END" test -e "$KR_OFF/listed"
  for kr_stored in "$KR_OFF/$KR_OFF_STEP"/*; do [ ! -f "$kr_stored" ] || kr_off_container "$kr_stored" & done
  wait
}

# kr_off_release POINT: flush a file system, because something else may still hold it, and unmount it.
kr_off_release() { sync -f "$1"; umount "$1"; }

# kr_off_volume POINT: release a volume. One that hangs is detached, so that the rest of the shutdown does not wait.
kr_off_volume() {
  ! kr_off_within $((KR_OFF_END - 1)) kr_off_release "$1" || return 0
  : >"$KR_OFF/hung"
  kr_off_say problem "the unmount of $1 did not end, so data may be lost"
  umount -l "$1" &
}

# The volumes of pods that still run are left to the power-off.
kr_off_step_volumes() {
  kr_off_mounts | {
    while read -r _ kr_uid kr_point; do
      case $NL$KR_ARG_LATE in *"$NL$kr_uid "*) ;; *) kr_off_volume "$(kr_unescaped "$kr_point")" & ;; esac
    done
    wait
  }
}

# Without kubelets, no container is started again. Without controller managers, no pod is evicted or replaced, and no
# Service loses its endpoints.
kr_off_step_controllers() {
  kr_tick
  [ ! -f "$KR_OFF/json" ] || kr_off_within $((KR_TICK + 3)) kr_off_save_record
  kr_limit 5 systemctl stop kubelet.service || kr_limit 5 systemctl kill -s KILL kubelet.service
  [ -z "$KR_ARG_RUNTIME" ] || kr_off_containers kr_off_file ||
    kr_off_say problem "the container runtime does not answer, so only the power-off stops the containers"
  : >"$KR_OFF/listed"
  kr_off_stop kube-controller-manager kube-scheduler
}

kr_off_step_applications() { kr_off_stop; }
kr_off_step_storage() { kr_off_stop; }
kr_off_step_workers() { kr_off_stop; }
kr_off_step_control_plane() {
  kr_limit 5 systemctl stop --no-block kube-apiserver.service
  kr_off_stop
}
kr_off_step_etcd() { kr_off_stop etcd etcd-events; }

# kr_off_force: switch the power off now. The sync of poweroff itself would wait for a volume that hangs.
kr_off_force() {
  kr_tick
  kr_off_within $((KR_TICK + 2)) sync
  poweroff --force --no-sync
  exit
}

kr_off_power() {
  kr_off_close began
  # Leave the controller the time to release the other nodes, and to end if it runs here.
  { read -r kr_pause <"$KR_OFF/off.go" && sleep "$kr_pause"; } 2>/dev/null
  kr_limit 5 systemctl poweroff --ignore-inhibitors --no-block
  [ -n "$KR_ARG_HARD" ] || return 0
  # systemd sends TERM when all units have stopped. It would then wait once more for a volume that hangs.
  [ ! -e "$KR_OFF/hung" ] || trap kr_off_force TERM
  kr_off_await $((KR_OFF_END - 3)) false
  kr_off_force
}

kr_off_run() {
  kr_previous=0
  # shellcheck disable=SC2086 # words
  set -- $KR_ARG_SCHEDULE
  while [ $# -gt 0 ]; do
    KR_OFF_STEP=$1 KR_OFF_END=$2
    shift 2
    kr_off_await "$kr_previous" test -e "$KR_OFF/$KR_OFF_STEP.go"
    [ "$KR_OFF_STEP" != off ] || break
    kr_off_within "$KR_OFF_END" "kr_off_step_$KR_OFF_STEP" 2>/dev/null || kr_off_say note "the step took all its time"
    kr_off_close "done"
    kr_previous=$KR_OFF_END
  done
  kr_off_power
}
