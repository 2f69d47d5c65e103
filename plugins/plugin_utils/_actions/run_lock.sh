# shellcheck shell=sh
# The lock of the cluster on this control plane node: one run repairs it at a time. It is in memory, so that a full disk
# does not matter, and is gone after a reboot.
# KR_ARG_OWNER: three words, who the run is. KR_ARG_SECONDS: how long the lock is valid unless it is renewed.
# KR_ARG_OVER: a run that has ended without unlocking. KR_ARG_UNLOCK: yes gives the lock back.
# Optional: over owner seconds unlock
KR_LOCK=/run/kuberevive/run

mkdir -p /run/kuberevive 2>/dev/null
kr_private /run/kuberevive || kr_fail "/run/kuberevive could not be created, or belongs to another user"
kr_alone run_lock 10
kr_tick
kr_held=
{ read -r kr_held <"$KR_LOCK"; } 2>/dev/null
kr_holder=${kr_held%% *} kr_end=${kr_held##* }
case $kr_end in '' | *[!0-9]*) kr_end=0 ;; esac
if [ -n "$kr_holder" ] && [ "$kr_holder" != "$KR_RUN" ] && [ "$kr_holder" != "${KR_ARG_OVER:-}" ] &&
  [ "$kr_end" -gt "$KR_TICK" ]; then
  kr_value held "$kr_held $KR_TICK"
elif [ "$KR_ARG_UNLOCK" = yes ]; then rm -f "$KR_LOCK"
else
  { printf '%s\n' "$KR_RUN $KR_ARG_OWNER $((KR_TICK + KR_ARG_SECONDS))" >"$KR_LOCK.new"; } 2>/dev/null &&
    mv -f "$KR_LOCK.new" "$KR_LOCK" || kr_fail "could not write $KR_LOCK: free some space in /run"
fi
