# shellcheck shell=sh
# Puts KR_ARG_PATH back with KR_ARG_CONTENT, and restarts the runtime if it had read the bad one.
# Writes only: the runtime's own configuration.
# Requires: content mode path peer unit

# Whether the runtime started after the bad file came to be; if that cannot be determined: yes. By the
# node's uptime: the date that systemd writes bears a time zone by a name that several have (CST), and that of
# a clock that was wrong at boot.
kr_read_bad() {
  kr_runtime_active || return 0
  [ "$KR_ARG_UNIT" != docker ] || return 1 # it would not have started with it, and a restart can end every container
  kr_since=$(kr_limit 10 systemctl show --no-pager -p ActiveEnterTimestampMonotonic "$KR_ARG_UNIT.service" |
    cut -d= -f2)
  [ "${kr_since:-0}" -gt 0 ] 2>/dev/null || return 0
  kr_tick
  [ $(($(date +%s) - KR_TICK + kr_since / 1000000 + 1)) -ge "$kr_changed" ]
}

kr_runtime_config() {
  if [ -s "$KR_ARG_PATH" ] && [ "$(cat "$KR_ARG_PATH")" = "$(printf %s "$KR_ARG_CONTENT")" ]; then return 0; fi
  kr_changed=$(stat -L -c %Y "$KR_ARG_PATH" 2>/dev/null || echo 0)
  kr_bad=no
  kr_read_bad && kr_bad=yes
  kr_backup "$KR_ARG_PATH"
  mkdir -p "${KR_ARG_PATH%/*}"
  printf %s "$KR_ARG_CONTENT" | kr_put "$KR_ARG_PATH" "$KR_ARG_MODE" root:root || exit $?
  kr_did "restored $KR_ARG_PATH${KR_ARG_PEER:+ from $KR_ARG_PEER}"
  if [ "$kr_bad" = yes ]; then
    if kr_runtime_active; then kr_runtime_up restart; else kr_runtime_up start; fi
  else
    kr_note "$KR_ARG_UNIT already uses this configuration and was not restarted"
  fi
}
kr_runtime_config </dev/null
