# shellcheck shell=sh
# Remove the records that keep the CRI plugin of containerd from starting, through a containerd without that plugin on a
# private socket. Images stay, and so does each record whose processes run.
# KR_ARG_CONFIG: containerd's configuration. KR_ARG_ADDRESSES: where host-local keeps the addresses of pods.
# Writes only: containerd's own database, and the addresses of the sandboxes that it removes.
# Needs: crictl.sh hidden_store.sh kubelet_lib.sh runtime_lib.sh runtime.sh
# Optional: addresses config root socket unit
KR_PRIVATE=/run/kuberevive/containerd
KR_PRIVATE_PID=

kr_private_ctr() { kr_limit 30 ctr -a "$KR_PRIVATE/sock" -n k8s.io "$@" </dev/null; }

# kr_without_cri <CONFIGURATION: print what "containerd config dump" has printed, with the CRI plugin turned off. So is
# the restart monitor, which would start the containers of others with the private socket as their daemon's address.
kr_without_cri() {
  awk '
    BEGIN {
      off = "\"io.containerd.grpc.v1.cri\", \"io.containerd.internal.v1.restart\""
      off = off ", \"io.containerd.monitor.container.v1.restart\""
    }
    /^(imports|required_plugins) *=/ { next }
    /^disabled_plugins *=/ {
      count = split($0, names, /["\047]/)
      for (i = 2; i < count; i += 2) if (names[i] ~ /^io\.containerd\./) off = off ", \"" names[i] "\""
      $0 = "disabled_plugins = [" off "]"
    }
    { print }'
}

# kr_private_start: start the private containerd. It needs the unit's state directory to find the running tasks.
kr_private_start() {
  local state
  state=$(kr_unit_property containerd ExecStart | sed -n 's|.* --state[ =]\(/[^ ]*\).*|\1|p')
  set --
  [ ! -f "$KR_ARG_CONFIG" ] || set -- --config "$KR_ARG_CONFIG"
  mkdir -p "$KR_PRIVATE"
  kr_limit 30 containerd "$@" config dump 2>/dev/null </dev/null | kr_without_cri >"$KR_PRIVATE/config.toml"
  grep -q '^disabled_plugins' "$KR_PRIVATE/config.toml" || kr_fail "containerd does not print its configuration"
  # The time limit ends a daemon that a killed step has left: it would keep the database locked.
  (
    exec </dev/null >"$KR_PRIVATE/log" 2>&1 3>&- 5<&- 8>&- 9>&-
    kr_limit 600 containerd --config "$KR_PRIVATE/config.toml" --address "$KR_PRIVATE/sock" --root "$KR_ARG_ROOT" \
      ${state:+--state "$state"}
  ) &
  KR_PRIVATE_PID=$!
  kr_wait 60 "containerd to answer without its CRI plugin" kr_private_ctr version ||
    kr_fail "containerd does not start without its CRI plugin either: $(tail -n 1 "$KR_PRIVATE/log")"
}

kr_private_stop() {
  if [ -n "$KR_PRIVATE_PID" ]; then
    # shellcheck disable=SC2046 # a list of pids
    kill $(kr_below "$KR_PRIVATE_PID") 2>/dev/null
    wait "$KR_PRIVATE_PID" 2>/dev/null
  fi
  KR_PRIVATE_PID=
  rm -rf "$KR_PRIVATE"
}

# kr_records: print "CREATED ID KIND NAME SANDBOX" for each record of the CRI plugin. A sandbox is its own SANDBOX.
# A record without a readable name is left out, as the plugin skips it, too.
kr_records() {
  local kind ids id info created metadata name sandbox
  for kind in sandbox container; do
    ids=$(kr_private_ctr containers ls -q "labels.\"io.cri-containerd.kind\"==$kind") || return 1
    for id in $ids; do
      info=$(kr_private_ctr containers info "$id") || return 1
      created=$(printf '%s\n' "$info" | awk -F '"' '$2 == "CreatedAt" { print $4; exit }')
      metadata=$(printf '%s\n' "$info" | awk -F '"' -v extension="io.cri-containerd.$kind.metadata" '
        $2 == extension { is_next = 1 }
        is_next && tolower($2) == "value" { print $4; exit }' | base64 -d)
      name=$(printf '%s\n' "$metadata" | sed -n 's/^[^}]*"ID":"[^"]*","Name":"\([^" ]*\)".*/\1/p')
      sandbox=$(printf '%s\n' "$metadata" | sed -n 's/^[^}]*"SandboxID":"\([^" ]*\)".*/\1/p')
      [ -z "$name" ] || echo "${created:-0} $id $kind $name ${sandbox:-$id}"
      kr_progress
    done
  done
}

# kr_running_ids: print the IDs that have a task which has not ended, or a process: containerd may have lost a shim.
kr_running_ids() {
  local tasks
  tasks=$(kr_private_ctr tasks ls) || return 1
  printf '%s\n' "$tasks" | awk 'NR > 1 && $3 != "STOPPED" { print $1 }'
  kr_ids_with_process
}

kr_recovery_error() { kr_log_end 5 containerd.service 5000 0 bare | grep 'failed to recover state' | tail -n 1; }

# kr_named_id: print the ID of the record that containerd's last fatal error is about, if it names one.
kr_named_id() {
  kr_recovery_error |
    sed -nE 's/.*failed to recover state: [a-z ]*(sandbox|container) \\?"([0-9a-f]{64}).*/\2/p'
}

# kr_surplus RUNNING NAMED <RECORDS: print "remove ID NAME" for each record that has to go, and "runs ID NAME" for each
# that would have to, but runs. Of the records of one name, the running one stays, or else the newest. A sandbox runs
# while one of its containers does, and its containers go with it.
kr_surplus() {
  sort -r | awk -v running="$(printf %s "$1" | tr '\n' ' ')" -v named="$2" '
    BEGIN { split(running, ids, " "); for (i in ids) runs[ids[i]] = 1 }
    { id[NR] = $2; kind[$2] = $3; name[$2] = $4; sandbox[$2] = $5 }
    $2 in runs { runs[$5] = 1 }
    function choose(wanted, n, record) {
      for (n = 1; n <= NR; n++) {
        record = id[n]
        if (kind[record] != wanted || record in goes) continue
        if (sandbox[record] in goes) goes[record] = 1
        else if (!(name[record] in holder)) holder[name[record]] = record
        else if (record in runs) { goes[holder[name[record]]] = 1; holder[name[record]] = record }
        else goes[record] = 1
      }
    }
    END {
      if (named != "") goes[named] = 1
      choose("sandbox")
      choose("container")
      for (record in goes) print (record in runs ? "runs" : "remove"), record, name[record]
    }' | sort
}

# kr_is_stored ID: succeed if the sandbox store of containerd 1.7 and later has the ID.
kr_is_stored() { kr_private_ctr sandboxes ls 2>/dev/null | grep -q "^$1"; }

# kr_remove_record ID NAME: remove a record, and release its pod's address, which no sandbox could give back any more.
kr_remove_record() {
  local said is_removed address
  is_removed=
  if kr_private_ctr containers info "$1" >/dev/null 2>&1; then
    said=$(kr_private_ctr containers rm --keep-snapshot "$1" 2>&1) || kr_fail "$1 could not be removed: $said"
    is_removed=yes
  fi
  if kr_is_stored "$1"; then
    kr_private_ctr sandboxes rm --force "$1" >/dev/null 2>&1 # exits with 0 even if it has failed
    kr_is_stored "$1" || is_removed=yes
  fi
  [ -n "$is_removed" ] || return 0
  KR_HAS_REMOVED=yes
  kr_journal "removed container $1"
  kr_did "removed the record $(printf %.12s "$1")${2:+ of $2}"
  [ -n "$KR_ARG_ADDRESSES" ] || return 0
  for address in "$KR_ARG_ADDRESSES"/*[.:]*[.:]*; do
    ! grep -qs "^$1" "$address" || kr_move_away "$address"
  done
}

# kr_has_recovered: succeed if the CRI plugin has loaded its records. containerd already answers while it loads them.
kr_has_recovered() {
  if kr_have crictl && [ -n "$KR_ARG_SOCKET" ]; then kr_cri_answers; return; fi
  kr_runtime_answers && sleep $((3 * KR_FACTOR)) && kr_runtime_answers
}

# kr_report_crash SINCE: report the runtime's crash after that epoch second, in the words of the probe.
kr_report_crash() {
  kr_value crash "$(kr_log_end 5 "$KR_ARG_UNIT.service" 5000 "$1" bare | kr_crash_words | tr '\n' ' ')"
}

kr_may_remove_records() {
  if ! kr_have containerd || ! kr_have ctr; then
    kr_refuse no_client "containerd and ctr are needed to remove a record, and one of them is not in PATH"
  fi
  if [ -n "$KR_ARG_SOCKET" ] && kr_cri_answers; then
    kr_refuse no_failure "containerd has loaded its records meanwhile: run again"
  fi
}

# kr_remove_records: remove the records, and start containerd. If it exits again, report its crash, and whether anything
# was removed.
kr_remove_records() {
  local records running surplus busy id name began
  KR_HAS_REMOVED=
  kr_trap_signals
  trap 'kr_private_stop; kr_unit_start 10 containerd start --no-block' EXIT
  kr_limit 100 systemctl stop containerd.service </dev/null >/dev/null 2>&1 ||
    kr_fail "containerd.service could not be stopped"
  kr_ignore_changes # each start of containerd writes its database
  kr_backup "$KR_ARG_ROOT/io.containerd.metadata.v1.bolt/meta.db"
  kr_private_start
  running=$(kr_running_ids) || kr_refuse no_list "containerd does not list its tasks, so each record may be in use"
  surplus=
  if records=$(kr_records); then
    surplus=$(printf '%s\n' "$records" | kr_surplus "$running" "$(kr_named_id)")
  elif ! kr_recovery_error | grep -q 'failed to read container'; then # a slow node must not cost the images
    kr_refuse no_list "containerd did not list its records, so it is unknown which have to go: run again"
  fi
  busy=$(printf '%s\n' "$surplus" | awk '$1 == "runs" { print $NF; exit }')
  [ -z "$busy" ] || kr_refuse containers_run \
    "containerd cannot load its record of $busy, which still runs and would be forgotten: reboot the node first"
  if [ -n "$surplus" ]; then
    kr_stop_kubelet
    for id in $(printf '%s\n' "$surplus" | cut -d ' ' -f 2); do
      name=$(printf '%s\n' "$surplus" | awk -v id="$id" '$2 == id { print $3 }')
      kr_remove_record "$id" "$name"
    done
  fi
  kr_private_stop
  trap - EXIT
  began=$(date +%s)
  kr_unit_start 120 containerd start 2>/dev/null
  if ! kr_wait_unit 60 "containerd to load its records" containerd kr_has_recovered; then
    kr_value removed "$KR_HAS_REMOVED"
    kr_report_crash "$began"
    kr_fail "containerd does not start: $(kr_log_reason containerd)"
  fi
  kr_journal "start containerd"
  kr_did "started containerd; it has loaded its records"
}
