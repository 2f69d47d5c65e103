# shellcheck shell=sh
# A node's part of a shutdown. KR_ARG_DO:
# survey   prints what runs here, and changes nothing
# start    starts the script KR_ARG_STEPS in a unit; that script is this one, with "run"
# release  lets the step KR_ARG_STEP begin, and prints its log once it is done
# answer   only answers
# Writes only: /run/kuberevive, and the record and the log below /var/lib/kuberevive.
# shellcheck disable=SC2034 # lib.sh reads it
# Needs: programs.sh shutdown_lib.sh shutdown_steps.sh
# Requires: do runtime
# Optional: pause record schedule step steps
KR_NO_JOURNAL=1

# The command of a hook may have a password.
kr_off_without_hook() { sed 's/\([ &]\)hook=[^&]*/\1/g'; }

kr_off_survey() {
  [ -d /run/systemd/system ] && kr_have systemd-run || kr_fail "this machine does not run systemd"
  [ -z "$KR_ARG_RUNTIME" ] || kr_off_containers kr_off_without_hook || kr_value unlisted yes
  kr_off_mounts | sed 's/^/mount /'
  kr_value addresses "$(kr_own_addresses | awk '{ printf "%s ", $2 }')"
  kr_value name "$(uname -n)"
  kr_value machine "$(cat /etc/machine-id)"
  kr_value boot "$(cat /proc/sys/kernel/random/boot_id)"
  kr_tick
  kr_value uptime "$KR_TICK"
}

# A second shutdown replaces the steps of the first, because its deadline may be earlier. The first record stays.
kr_off_start() {
  kr_earlier=
  [ ! -d "${KR_OFF%/*}" ] || kr_earlier=yes
  kr_limit 5 systemctl kill -s KILL kuberevive-shutdown-\* 2>/dev/null
  for kr_f in $KR_ARG_SCHEDULE; do
    case $kr_f in [a-z]*) mkdir -p "$KR_OFF/$kr_f" || kr_fail "$KR_OFF was not created: /run is full" ;; esac
  done
  { [ -n "$kr_earlier" ] || printf '%s\n' "$KR_ARG_RECORD" >"$KR_OFF/json"; } &&
    printf '%s\n' "$KR_ARG_STEPS" >"$KR_OFF/steps" || kr_fail "could not write to $KR_OFF: free some space in /run"
  # Without the default dependencies, the unit outlives the others, and can force the power off.
  kr_said=$(kr_limit 20 systemd-run --no-block --unit "kuberevive-shutdown-$$" -p DefaultDependencies=no \
    /bin/sh "$KR_OFF/steps" 2>&1) || kr_fail "systemd did not start the steps: $kr_said"
}

kr_off_is_done() { grep -qsx "$KR_ARG_STEP done" "$KR_OFF/log"; }

kr_off_release_step() {
  [ -d "$KR_OFF" ] || kr_fail "this machine has booted since the shutdown began"
  echo "$KR_ARG_PAUSE" >"$KR_OFF/$KR_ARG_STEP.new" && mv "$KR_OFF/$KR_ARG_STEP.new" "$KR_OFF/$KR_ARG_STEP.go"
  kr_tick
  [ "$KR_ARG_STEP" = off ] || kr_off_await $((KR_TICK + 10)) kr_off_is_done || return 0
  kr_value "done" yes
  sed -n "s/^$KR_ARG_STEP /log /p" "$KR_OFF/log"
}

case $KR_ARG_DO in
  survey) kr_off_survey ;;
  start) kr_off_start ;;
  run) kr_off_run ;;
  release) kr_off_release_step ;;
esac
