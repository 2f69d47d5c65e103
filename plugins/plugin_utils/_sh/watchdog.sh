# shellcheck shell=sh
# Runs a repair (kr_step) and ends it KR_LIMIT seconds after its start or its last kr_progress: a process that hangs on
# a dead disk fails this step, not the run.
# KR_HUNG: seconds after which a process that only waits for a disk counts as hanging.
# Process tree: sh -s > the two relays, kr_steer > kr_step and the timer.

# kr_left_of PID…: print the PIDs that are still running.
kr_left_of() { for kr_g in "$@"; do kr_is_running "$kr_g" && echo "$kr_g"; done; }

# kr_doing PID…: print the names and states of up to three processes. Omits arguments and the repair's own shells.
kr_doing() {
  for kr_g in "$@"; do
    sed -n 's/^[0-9]* (\(.*\)) \([A-Z]\) .*/\1 \2/p' "/proc/$kr_g/stat" 2>/dev/null
  done | grep -vE '^(sh|dash|bash|busybox|timeout) [^D]' | sort -u | head -n 3 |
    sed -e 's/ D$/ waits for the disk/' -e 's/ [A-Z]$/ is still running/' | tr '\n' ',' | sed -e 's/,$//' -e 's/,/, /g'
}

# kr_blocked: print the descendants that wait for a disk, as PID:SWITCHES. Context switches show progress.
kr_blocked() {
  # shellcheck disable=SC2002,SC2046 # a list of paths; one that has ended must not end awk
  cat $(kr_below "$kr_me" | sed 's#.*#/proc/&/status#') 2>/dev/null </dev/null | awk '
    /^State:/ { waits = $2 == "D" } /^Pid:/ { pid = $2 } /^voluntary/ && waits { print pid ":" $2 }'
}

# kr_clock: succeed after KR_LIMIT seconds without progress. Fail earlier if one process stays blocked on a disk for six
# polls, much as the kernel reports a task that was blocked for two minutes.
kr_clock() {
  # shellcheck disable=SC2153 # set by whoever sends the step
  kr_pause=$((KR_HUNG / 6)) kr_at=0 kr_looks=0 kr_hung=''
  while [ "$kr_at" -lt "$KR_LIMIT" ]; do
    kr_next=$((KR_LIMIT - kr_at < kr_pause ? KR_LIMIT - kr_at : kr_pause))
    kr_busy=''
    sleep "$kr_next" &
    until wait "$!"; [ -z "$kr_anew" ]; do kr_anew='' kr_at=$((-kr_next)); done # the signal ends the waiting
    kr_busy=1
    kr_at=$((kr_at + kr_next))
    kr_now=$(kr_blocked | tr '\n' ' ') kr_same=''
    for kr_g in $kr_now; do case " $kr_hung" in *" $kr_g "*) kr_same="$kr_same$kr_g " ;; esac; done
    kr_looks=$((kr_looks + 1)) kr_hung=${kr_same:-$kr_now}
    [ -n "$kr_same" ] || kr_looks=0
    [ "$kr_looks" -lt 6 ] || return 1
  done
}

# kr_overdue WHY: end an overdue step. Send TERM, so that its trap can roll back, then KILL to descendants that do not
# exit, and finally to the step itself.
kr_overdue() {
  kr_stuck=$(kr_below "$kr_pid")
  # shellcheck disable=SC2086 # a list of pids
  kr_at=$(kr_doing $kr_stuck "$kr_pid")
  printf '\n@late %s: %s\n' "$1" "${kr_at:-its own shell is still running}"
  # shellcheck disable=SC2086 # a list of pids
  kill -TERM "$kr_pid" $kr_stuck 2>/dev/null
  kr_waited=0
  while [ "$kr_waited" -lt "$KR_GRACE" ] && kr_is_running "$kr_pid"; do
    sleep 1
    kr_waited=$((kr_waited + 1))
    # shellcheck disable=SC2046,SC2086 # a list of pids
    [ "$kr_waited" -ne 3 ] || kill -KILL $(kr_left_of $kr_stuck) 2>/dev/null
  done
  # shellcheck disable=SC2046,SC2086 # a list of pids
  kill -KILL $(kr_left_of "$kr_pid" $kr_stuck $(kr_below "$kr_pid")) 2>/dev/null
  sleep 1
  # shellcheck disable=SC2046,SC2086 # a list of pids
  kr_at=$(kr_left_of "$kr_pid" $kr_stuck | tr '\n' ' ')
  [ -z "$kr_at" ] || printf '@did these processes do not exit, not even after KILL: %s\n' "$kr_at"
}

# kr_steer: run the step and its timer, and print the exit code. Signals are forwarded as TERM, so the step's trap runs.
kr_steer() {
  kr_late=''
  trap 'kr_late="did not finish within $KR_LIMIT s"' USR1
  trap 'kr_late="made no progress for $KR_HUNG s"' USR2
  kr_pid=
  trap '[ -z "$kr_pid" ] || kill -TERM "$kr_pid" 2>/dev/null' HUP INT TERM
  read -r kr_me _ </proc/self/stat
  # Start the timer before the step, so that $! is still unset. It signals repeatedly: a signal between the test of
  # kr_late and wait would be lost. On TERM it uses KILL, because a sleep that is just starting loses other signals.
  ( trap '[ -n "$kr_busy" ] || kill -KILL "$!" 2>/dev/null; exit 0' TERM
    kr_sig=USR1 kr_anew=''
    trap 'kr_anew=1' WINCH # unlike most signals, it does no harm before this line
    kr_clock || kr_sig=USR2
    kr_busy=''
    while kill "-$kr_sig" "$kr_me"; do sleep 1 & wait "$!"; done ) >/dev/null 2>&1 & kr_timer=$!
  KR_TIMER=$kr_timer
  kr_step & kr_pid=$!
  while :; do
    wait "$kr_pid"
    kr_rc=$?
    [ -z "$kr_late" ] || break
    kr_is_running "$kr_pid" || break
  done
  if [ -n "$kr_late" ]; then trap '' USR1 USR2; kr_overdue "$kr_late"; kr_rc=143; fi
  # Repeat until the timer has ended: a freshly forked timer may lose the signal, and would later signal an unrelated
  # process.
  while kill "$kr_timer" 2>/dev/null && kr_is_running "$kr_timer"; do :; done
  printf '\n@rc %s\n@end\n' "$kr_rc"
  printf '\n@end\n' >&2
}

# kr_relay_errors: copy progress at once, and the errors of tools without secrets. Goes on if the controller is gone.
kr_relay_errors() {
  trap '' PIPE
  while IFS= read -r kr_l && [ "$kr_l" != @end ]; do
    case $kr_l in '') ;; '@progress '*) printf '\n%s\n' "$kr_l" >&2 ;; *) printf '%s\n' "$kr_l" ;; esac
  done | kr_redact
  echo @end
}

# Both relays quit at the end mark. No child inherits the channel's stdout or stderr, so a stuck child cannot keep the
# channel open; that needs exec, because redirecting only the function would leave copies in every child. Descriptor 5
# has the data that follows the script; 8 takes progress, wherever a step has redirected its errors.
{ ( exec 5<&0 </dev/null 2>&1 8>&1 >&3 3>&-; kr_steer ) | { exec >&2 3>&-; kr_relay_errors; }; } 3>&1 | sed '/^@end$/q'
