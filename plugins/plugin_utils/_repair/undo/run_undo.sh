# shellcheck shell=sh
# Lists, describes or undoes what earlier runs changed on this node, by their journals and backups. KR_ARG_DO:
# list    every run: its size in KiB, and the steps that it took, or "!" and why they cannot be read
# tell    of run KR_ARG_ID its journal, its records of objects, and of each file that it changed: what it is now,
#         before, and as it was written, and when it was modified
# undo    the files KR_ARG_BACK get their earlier content, KR_ARG_AWAY go, KR_ARG_SWITCHES (see kr_switch),
#         KR_ARG_SETTINGS of the kernel, KR_ARG_HOST_NAME is the machine's again, KR_ARG_ADDRESSES (with their
#         interfaces) go, KR_ARG_KUBELET: restart, or prove, which also waits until it is healthy at KR_ARG_HEALTHZ
# Needs: kubelet_lib.sh
# Optional: addresses away back do healthz host_name id kubelet settings switches

kr_one_line() { base64 | tr -d '\n'; }

kr_runs() {
  local home journal_of run_dir kib steps why
  for home in $KR_BACKUP_ROOTS; do
    kr_private "$home" || continue
    for journal_of in "$home"/*/journal; do
      [ -s "$journal_of" ] || continue
      run_dir=${journal_of%/journal}
      kib=$(kr_limit 20 du -sk "$run_dir" 2>/dev/null | cut -f1)
      steps=$(sort -t "$(printf '\t')" -u -k2 "$journal_of" | head -n 400 | kr_one_line)
      ! why=$(kr_too_new "${run_dir##*/}") || steps="! $why"
      kr_value "${run_dir##*/}" "${kib:-0} $steps"
    done
  done
}

# kr_before PATH: set KR_BEFORE to the run's backup of the file; fail if there is none.
kr_before() { KR_BEFORE=$(kr_kept "$1" "$KR_ARG_ID"); }

# kr_ended FILE: succeed if the certificate in the PEM file or kubeconfig expires within a day.
kr_ended() {
  [ -f "$1" ] || return 1
  if grep -q -e '-BEGIN CERTIFICATE-' "$1"; then set -- "$(cat "$1")"
  else set -- "$(kr_conf_word "$1" client-certificate-data | base64 -d 2>/dev/null)"; fi
  [ -n "$1" ] && kr_have openssl || return 1
  ! printf '%s\n' "$1" | kr_x509 -noout -checkend 86400 >/dev/null 2>&1
}

kr_describe_file() {
  local before over
  before=missing over=
  if kr_before "$1"; then
    before=$(kr_print "$KR_BEFORE")
    ! kr_ended "$KR_BEFORE" || over=expired
  fi
  printf '%s\t%s\t%s\t%s\t%s\n' "$(kr_print "$1")" "$before" \
    "$(printf '%s\n' "$KR_WRITTEN" | awk -F'\t' -v path="$1" '$2 == path { at = $1 } END { print at }')" "$over" "$1"
}

# kr_changed_files COMMAND: run the command for each file that the journal names.
kr_changed_files() {
  local path
  printf %s "$KR_JOURNAL_TEXT" | awk -F'\t' '
    $3 ~ /^(put|backup) \// { sub(/^[a-z]* /, "", $3); if (!seen[$3]++) print $3 }' |
    while IFS= read -r path; do "$1" "$path"; done
}

kr_modified() { stat -c '%Y %n' "$1" 2>/dev/null; }

kr_describe_run() {
  local why place
  ! why=$(kr_too_new "$KR_ARG_ID") || { kr_value too_new "$why"; return; }
  KR_JOURNAL_TEXT='' KR_WRITTEN='' KR_OBJECTS='' KR_ENDED=''
  for place in $(kr_places "$KR_ARG_ID"); do
    [ -f "$place/journal" ] || continue
    KR_JOURNAL_TEXT=$KR_JOURNAL_TEXT$(cat "$place/journal")$NL
    KR_WRITTEN=$KR_WRITTEN$(cat "$place/written" 2>/dev/null)$NL
    KR_OBJECTS=$KR_OBJECTS$(cat "$place/objects" 2>/dev/null)$NL
    KR_ENDED="$KR_ENDED $(stat -c %Y "$place")"
  done
  [ -n "$KR_JOURNAL_TEXT" ] || return 0
  kr_value journal "$(printf %s "$KR_JOURNAL_TEXT" | kr_one_line)"
  kr_value objects "$(printf %s "$KR_OBJECTS" | kr_one_line)"
  kr_value files "$(kr_changed_files kr_describe_file | kr_one_line)"
  kr_value ended "${KR_ENDED# }"
  kr_value modified "$(kr_changed_files kr_modified | kr_one_line)"
}

# kr_waiting_place PATH: set KR_STAGED to the file's staging path. Its dot keeps the kubelet from reading a manifest.
kr_waiting_place() { KR_STAGED=${1%/*}/.${1##*/}.kuberevive; }
kr_unready() { kr_waiting_place "$1"; rm -rf "$KR_STAGED"; }

# kr_undo_ready PATH: stage and flush the earlier file beside PATH, with its mode, owner and time.
kr_undo_ready() {
  kr_before "$1" || kr_fail "there is no backup of $1"
  if mkdir -p "${1%/*}" && kr_unready "$1" && kr_clone "$KR_BEFORE" "$KR_STAGED"; then
    [ -L "$KR_STAGED" ] || kr_flush "$KR_STAGED"
    return 0
  fi
  kr_each "$KR_ARG_BACK" kr_unready
  kr_fail "there is no space for the earlier $1, so nothing was changed"
}

# kr_return PATH: move the staged file to PATH. Overwrite a mount point, as /etc/hostname may be, in place.
kr_return() {
  kr_waiting_place "$1"
  if cut -d' ' -f2 /proc/mounts | grep -qxF -- "$1"; then
    cat "$KR_STAGED" >"$1" && touch -r "$KR_STAGED" "$1" && rm -f "$KR_STAGED"
  else kr_rename "$KR_STAGED" "$1"; fi || { kr_each "$KR_ARG_BACK" kr_unready; kr_fail "could not restore $1"; }
  kr_wrote "$1"
  kr_did "restored $1"
}

kr_remove() {
  rm -f "$1" || kr_fail "could not remove $1"
  kr_wrote "$1"
  kr_did "removed $1, which did not exist before"
}

# kr_switch "WORD NAME": run swapon, rmmod, modprobe or systemctl WORD on NAME. Swap is named as in /proc/swaps.
kr_switch() {
  local word name said
  word=${1%% *} name=${1#* }
  case $word in
    swapon)
      ! cut -d' ' -f1 /proc/swaps | grep -qxF -- "$name" || return 0
      set -- swapon "$(kr_unescaped "$name")" ;;
    rmmod)
      grep -q "^$name " /proc/modules || return 0
      set -- rmmod "$name" ;;
    restart-in-pod)
      kr_restart_in_pod "${name% *}" "${name#* }"
      kr_journal "$1"
      kr_did "restarted ${name% *} in its static pod"
      return 0 ;;
    modprobe) set -- modprobe "$name" ;;
    *) set -- systemctl "$word" "$name" ;;
  esac
  if ! said=$(kr_limit 30 "$@" 2>&1 </dev/null); then
    said="$* failed: $(printf '%s\n' "$said" | kr_redact | tail -n 1)"
    # The area may be gone, the module in use, the port of a unit taken: no later run could do better.
    case $word in
      swapon | rmmod | start) kr_note "not undone: $said" ;;
      try-restart) kr_note "$name does not start with its earlier files" ;;
      *) kr_fail "$said" ;;
    esac
    return 0
  fi
  kr_journal "$word $name"
  kr_did "$*"
}

# kr_came_to ADDRESS: succeed if this SSH session came to ADDRESS.
kr_came_to() { kr_session | grep -q "^[^ ]* [^ ]* $1 "; }

# kr_spare "ADDRESS/PREFIX INTERFACE": refuse if the node needs the address, or if removing it would remove others.
kr_spare() {
  local address device present rest
  address=${1% *} device=${1#* }
  present=$(kr_limit 5 ip -o -4 addr show dev "$device" scope global 2>/dev/null)
  case $present in *" $address "*) ;; *) return 0 ;; esac
  rest=$(printf '%s\n' "$present" | grep -vF " $address ")
  [ -n "$rest" ] || kr_refuse only_address "$address is the only IPv4 address of $device"
  case $address:$(printf '%s\n' "$present" | grep -F " $address ") in
    */32:* | *' secondary '*) ;;
    *) kr_refuse first_address "the other addresses of $device may go with $address: remove it by hand" ;;
  esac
  case $rest in *" ${address%/*}/"*) return 0 ;; esac # it stays, as the operator configured it
  ! kr_came_to "${address%/*}" ||
    kr_refuse login "this node is reached at $address, which the undo would remove: change its ansible_host"
}

# Nothing is changed before there is a backup of everything, and room for it.
kr_undo() {
  local key value place before device said
  kr_each "$KR_ARG_ADDRESSES" kr_spare
  kr_each "$KR_ARG_BACK$NL$KR_ARG_AWAY" kr_backup
  kr_each "$KR_ARG_BACK" kr_undo_ready
  kr_each "$KR_ARG_BACK" kr_return
  kr_each "$KR_ARG_AWAY" kr_remove
  kr_reload_for "$KR_ARG_BACK$KR_ARG_AWAY"
  kr_each "$KR_ARG_SWITCHES" kr_switch
  [ -z "$KR_ARG_SETTINGS" ] || printf '%s\n' "$KR_ARG_SETTINGS" | while read -r key value; do
    place=/proc/sys/$(printf %s "$key" | tr . /)
    [ -e "$place" ] || [ "$value" != 0 ] || continue # it has gone with its module
    before=$(cat "$place") && echo "$value" >"$place" || kr_fail "$key could not be set"
    kr_journal "$key $value, was $before"
    kr_did "set $key to $value"
  done || exit $?
  if [ -n "$KR_ARG_HOST_NAME" ]; then
    before=''
    read -r before </proc/sys/kernel/hostname
    printf '%s\n' "$KR_ARG_HOST_NAME" >/proc/sys/kernel/hostname || kr_fail "the host name could not be set"
    kr_journal "host name $KR_ARG_HOST_NAME, was $before"
    kr_did "changed the host name to $KR_ARG_HOST_NAME"
  fi
  [ -z "$KR_ARG_ADDRESSES" ] || printf '%s\n' "$KR_ARG_ADDRESSES" | while read -r place device; do
    kr_limit 5 ip -o -4 addr show dev "$device" 2>/dev/null | grep -qF " $place " || continue # gone with the last boot
    kr_limit 5 ip -4 addr del "$place" dev "$device" || kr_fail "the address $place could not be removed"
    kr_did "removed the address $place from $device"
  done || exit $?
  [ -n "$KR_ARG_KUBELET" ] && [ "$(kr_limit 10 systemctl is-active kubelet.service)" = active ] || return 0
  [ "$KR_ARG_KUBELET" != prove ] || { kr_new_kubelet "" "$KR_ARG_HEALTHZ"; return; }
  # With its earlier files it need not start. The report says what has become of it.
  if said=$(kr_kubelet_anew ""); then printf '%s\n' "$said"
  else kr_note "the kubelet could not be restarted with its earlier files"; fi
  kr_wait 30 "the kubelet to be healthy or to exit" kr_kubelet_decided || :
}

kr_kubelet_decided() { ! kr_own_process kubelet || kr_kubelet_healthy "$KR_ARG_HEALTHZ"; }

case $KR_ARG_DO in
  list) kr_runs </dev/null ;;
  tell) kr_describe_run </dev/null ;;
  undo) kr_alone control_plane 300; kr_undo </dev/null ;;
esac
