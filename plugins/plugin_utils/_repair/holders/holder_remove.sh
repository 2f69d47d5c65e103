# shellcheck shell=sh
# Removes the holder KR_ARG_TARGET, unless it differs from KR_ARG_SEEN. KR_ARG_DO names a function below. One that ends
# with _back takes a removal back, with the value "earlier" that the removal has reported.
# Writes only: the leftover path that the question has shown.
# Needs: holder_lib.sh kernel_undo.sh
# Requires: do seen target
# Optional: earlier resource seconds units

kr_holder_changed() { kr_refuse changed "$1 has changed since it was inspected: run again"; }

kr_holder_has_ended() { [ "$(kr_start_tick "$KR_ARG_TARGET")" != "$KR_ARG_SEEN" ] || ! kr_is_running "$KR_ARG_TARGET"; }

kr_holder_end_process() {
  local name
  ! kr_holder_has_ended || kr_holder_changed "the process $KR_ARG_TARGET"
  name="$(tr -cd 'A-Za-z0-9_.-' <"/proc/$KR_ARG_TARGET/comm") (PID $KR_ARG_TARGET)"
  kr_journal "end $name"
  kill "$KR_ARG_TARGET" || kr_fail "$name could not be ended"
  kill -CONT "$KR_ARG_TARGET" 2>/dev/null # a stopped process handles no signal
  kr_wait 30 "$name to end after TERM" kr_holder_has_ended || kill -KILL "$KR_ARG_TARGET"
  kr_wait 15 "$name to end" kr_holder_has_ended ||
    kr_fail "$name does not end, so it may wait for a disk: boot the node"
  kr_did "ended the leftover $name"
}

kr_holder_move_path() {
  kr_path_state "$KR_ARG_TARGET"
  [ "$KR_BLOCKER $KR_PATH_STATE" = "$KR_ARG_TARGET $KR_ARG_SEEN" ] || kr_holder_changed "$KR_ARG_TARGET"
  kr_as_seen "$KR_ARG_TARGET"
  kr_move_away "$KR_ARG_TARGET" .leftover
  kr_value earlier "$KR_MOVED_TO"
  kr_journal "leftover move_path $KR_ARG_TARGET $KR_MOVED_TO"
  kr_did "moved the leftover $KR_ARG_TARGET to $KR_MOVED_TO"
}

kr_holder_move_path_back() {
  if [ -e "$KR_ARG_TARGET" ] || [ -L "$KR_ARG_TARGET" ]; then
    if [ -e "$KR_ARG_EARLIER" ] || [ -L "$KR_ARG_EARLIER" ]; then
      kr_note "not undone: $KR_ARG_TARGET exists again, so the leftover stays at $KR_ARG_EARLIER"
    fi
    return 0
  fi
  if [ -n "$KR_ARG_EARLIER" ] && [ ! -e "$KR_ARG_EARLIER" ] && [ ! -L "$KR_ARG_EARLIER" ]; then
    kr_note "not undone: the leftover $KR_ARG_TARGET is gone"
    return 0
  fi
  if [ ! -d "${KR_ARG_TARGET%/*}/" ]; then
    kr_note "not undone: the directory of $KR_ARG_TARGET is gone, so the leftover stays at $KR_ARG_EARLIER"
    return 0
  fi
  [ -n "$KR_ARG_EARLIER" ] && mv "$KR_ARG_EARLIER" "$KR_ARG_TARGET" || kr_fail "$KR_ARG_TARGET could not be put back"
  kr_did "put $KR_ARG_TARGET back"
}

kr_holder_remove_addresses() {
  local address
  kr_is_of_pods "$KR_ARG_TARGET" && [ "$(kr_addresses_of "$KR_ARG_TARGET" | tr '\n' ' ')" = "$KR_ARG_SEEN " ] ||
    kr_holder_changed "$KR_ARG_TARGET"
  for address in $KR_ARG_SEEN; do
    ! kr_is_gateway "$address" || kr_holder_changed "the use of $address"
  done
  for address in $KR_ARG_SEEN; do
    kr_kernel_undo "$KR_ARG_TARGET-$address" ip -4 addr replace "$address" dev "$KR_ARG_TARGET"
  done
  kr_limit 10 ip -4 addr flush dev "$KR_ARG_TARGET" || kr_fail "the address of $KR_ARG_TARGET could not be removed"
  kr_did "took the leftover address $KR_ARG_SEEN off $KR_ARG_TARGET"
}

kr_holder_remove_addresses_back() {
  local address
  for address in $KR_ARG_SEEN; do
    kr_limit 10 ip -4 addr replace "$address" dev "$KR_ARG_TARGET" || kr_fail "$address could not be put back"
    kr_kernel_undone "$KR_ARG_TARGET-$address"
  done
  kr_did "gave $KR_ARG_TARGET the address $KR_ARG_SEEN again"
}

kr_holder_rename_container() {
  local said
  said=$(kr_limit 20 docker inspect --format '{{.State.Status}} {{.Name}}' "$KR_ARG_TARGET" 2>/dev/null)
  case $said in "$KR_ARG_SEEN /k8s_"*) ;; *) kr_holder_changed "the container $KR_ARG_TARGET" ;; esac
  kr_value earlier "${said#*/}"
  kr_journal "leftover rename_container $KR_ARG_TARGET ${said#*/}"
  kr_limit 20 docker rename "$KR_ARG_TARGET" "aside-$KR_ARG_TARGET" || kr_fail "the container could not be renamed"
  kr_did "renamed the leftover container ${said#*/} to aside-$KR_ARG_TARGET"
}

kr_holder_rename_container_back() {
  local name
  name=$(kr_limit 20 docker inspect --format '{{.Name}}' "$KR_ARG_TARGET" 2>/dev/null)
  [ "$name" != "/$KR_ARG_EARLIER" ] || return 0
  if [ -z "$name" ] && kr_limit 20 docker version >/dev/null 2>&1; then
    kr_note "not undone: the leftover container $KR_ARG_TARGET is gone"
    return 0
  fi
  if kr_limit 20 docker inspect --format '{{.Name}}' "$KR_ARG_EARLIER" >/dev/null 2>&1; then
    kr_note "not undone: another container has the name $KR_ARG_EARLIER now"
    return 0
  fi
  kr_limit 20 docker rename "$KR_ARG_TARGET" "$KR_ARG_EARLIER" || kr_fail "the container did not get its name back"
  kr_did "gave the container its name $KR_ARG_EARLIER back"
}

kr_holder_stop_unit() {
  local was
  [ "$(kr_unit_activity "${KR_ARG_TARGET%.service}")" = active ] || kr_holder_changed "$KR_ARG_TARGET"
  was=$(kr_unit_property "${KR_ARG_TARGET%.service}" UnitFileState)
  kr_value earlier "$was"
  kr_journal "stop-holder $KR_ARG_TARGET"
  kr_limit 120 systemctl stop -- "$KR_ARG_TARGET" || kr_fail "$KR_ARG_TARGET could not be stopped"
  kr_did "stopped $KR_ARG_TARGET"
  if [ "$was" = enabled ]; then
    kr_journal "disable $KR_ARG_TARGET"
    kr_limit 60 systemctl disable -- "$KR_ARG_TARGET" 2>/dev/null || kr_fail "$KR_ARG_TARGET could not be disabled"
    kr_did "disabled $KR_ARG_TARGET, which would take the port again at the next boot"
  fi
}

kr_holder_stop_unit_back() {
  if [ "$KR_ARG_EARLIER" = enabled ]; then
    kr_limit 60 systemctl enable -- "$KR_ARG_TARGET" 2>/dev/null || kr_fail "$KR_ARG_TARGET could not be enabled"
  fi
  kr_unit_start 120 "${KR_ARG_TARGET%.service}" start || kr_fail "$KR_ARG_TARGET could not be started"
  kr_did "started $KR_ARG_TARGET again"
}

# kr_holder_start_units: start those of KR_ARG_UNITS that systemd has given up. It tries the others again by itself.
kr_holder_start_units() {
  local unit
  for unit in $KR_ARG_UNITS; do
    [ "$(kr_unit_activity "$unit")" = failed ] || continue
    kr_limit 10 systemctl reset-failed "$unit.socket" 2>/dev/null
    kr_unit_start 20 "$unit" start --no-block || kr_fail "$unit could not be started"
    kr_journal "start $unit"
    kr_did "started $unit"
  done
}

# kr_holder_is_followed TYPE NAME: succeed if something has the resource again.
kr_holder_is_followed() {
  # shellcheck disable=SC2086 # the words of a port
  case $1 in
    port) [ -n "$(kr_port_socket $2)" ] ;;
    lock) [ -n "$(kr_lock_pid "$2")" ] ;;
    interface) [ -n "$(kr_addresses_of "${2%% *}")" ] ;;
    container_name) ;;
    *) [ -e "$2" ] ;;
  esac
}

# kr_holder_await_user: wait up to KR_ARG_SECONDS for that. Some users need no file, so the control machine decides.
kr_holder_await_user() {
  kr_wait "$KR_ARG_SECONDS" "the next start" \
    kr_holder_is_followed "${KR_ARG_RESOURCE%% *}" "${KR_ARG_RESOURCE#* }" || :
}

"kr_holder_$KR_ARG_DO" </dev/null
