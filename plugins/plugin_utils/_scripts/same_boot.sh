# shellcheck shell=sh
# Refuses if this node has booted since it was inspected, KR_ARG_SEEN_AGO seconds ago. By the start of its first
# process, which also tells the restart of a container, and does not depend on the clock.
kr_same_boot() {
  { read -r kr_first </proc/1/stat; } 2>/dev/null || return 0
  kr_tick
  # shellcheck disable=SC2086 # its fields
  set -- ${kr_first##*) }
  kr_up=$((KR_TICK - ${20:-0} / 100 + 1))
  [ "$kr_up" -lt 0 ] || [ "$kr_up" -ge "$KR_ARG_SEEN_AGO" ] ||
    kr_refuse rebooted "this node has rebooted since it was inspected: run again"
}
kr_same_boot
