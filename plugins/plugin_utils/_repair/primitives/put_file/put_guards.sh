# shellcheck shell=sh
# The guards of file_put.sh, which test the node just before KR_ARG_PATH is written. A guard succeeds if the file is to
# be written, fails if the file is whole by now, and refuses the step if the new file would do harm.
# Needs: api.sh kubelet_lib.sh
# Requires: path
# Optional: ca_data ca_file component content guessed image last may_replace may_run rejected size staged wal

# kr_put_content: print the new content.
kr_put_content() {
  if [ -n "${KR_ARG_STAGED:-}" ]; then cat "$KR_ARG_STAGED"; else printf %s "$KR_ARG_CONTENT" | base64 -d; fi
}

# A power cut leaves NUL bytes where a file has grown, but its new content was not written yet.
kr_has_nul() { [ "$(tr -dc '\000' <"$1" | wc -c)" -gt 0 ]; }

# kr_guard_differs: for a file of which only the new content tells whether it is whole.
kr_guard_differs() { [ ! -s "$KR_ARG_PATH" ] || [ "$(kr_put_content | sha256sum)" != "$(sha256sum <"$KR_ARG_PATH")" ]; }

# kr_guard_cut: refuse unless the new content begins with the whole content of the file.
kr_guard_cut() {
  local sum
  sum=$(kr_put_content | head -c "$(stat -L -c %s "$KR_ARG_PATH")" | sha256sum)
  [ "$sum" = "$(sha256sum <"$KR_ARG_PATH")" ] ||
    kr_refuse differs \
      "$KR_ARG_PATH is not the beginning of the other nodes' file: if it is whole, end it with a newline"
}

kr_guard_kubelet_flags() { ! grep -qs '^KUBELET_KUBEADM_ARGS=".*"$' "$KR_ARG_PATH"; }

# KR_ARG_LAST: the last setting of a complete file, if this one is only cut off.
# KR_ARG_REJECTED: size and time of a file that is to be replaced although it may look whole.
kr_guard_kubelet_config() {
  [ -s "$KR_ARG_PATH" ] && [ -f "$KR_ARG_PATH" ] && ! kr_has_nul "$KR_ARG_PATH" || return 0
  [ "$(stat -L -c '%s %Y' "$KR_ARG_PATH")" != "${KR_ARG_REJECTED:-}" ] || return 0
  kr_yaml "$KR_ARG_PATH" 2>/dev/null | grep -qx kind=KubeletConfiguration || return 0
  [ -n "${KR_ARG_LAST:-}" ] && ! grep -q "^$KR_ARG_LAST:" "$KR_ARG_PATH"
}

# kr_publics <CERTIFICATES: print the public key of each certificate on one line.
kr_publics() {
  local pem line
  pem=
  while IFS= read -r line || [ -n "$line" ]; do
    pem=$pem$NL$line
    case $line in *'-END CERTIFICATE-'*) printf '%s\n' "$pem" | kr_cert_public | tr -d '\n'; echo; pem= ;; esac
  done | grep .
}

# kr_same_ca: succeed unless the peer's CA differs from this node's, which would send the kubelet to another cluster.
# During a CA rotation there are two, in any order and perhaps not on every node yet, so one in common is enough.
kr_same_ca() {
  [ -s "$KR_ARG_CA_FILE" ] || return 0
  printf %s "$KR_ARG_CA_DATA" | base64 -d | kr_publics | grep -qxF -e "$(kr_publics <"$KR_ARG_CA_FILE")"
}

# kr_is_edited: succeed if the file was edited rather than cut off: the credentials, which come last, are complete.
kr_is_edited() {
  grep -qsE '^ +(client-key|token)[A-Za-z-]*: .' "$KR_ARG_PATH" && [ "$(tail -c 1 "$KR_ARG_PATH" | wc -l)" -eq 1 ] &&
    ! kr_has_nul "$KR_ARG_PATH"
}

kr_guard_kubeconfig() {
  local usable
  kr_ignore_changes # a kubelet that exits may write its kubeconfig at each start
  usable=$(kr_conf_word "$KR_ARG_PATH" usable)
  [ "$?" -ne 3 ] || kr_refuse kubeconfig "$KR_ARG_PATH has an unknown format, so it is not overwritten"
  [ -z "$usable" ] || return 1
  if [ -z "${KR_ARG_MAY_REPLACE:-}" ] && kr_is_edited; then
    kr_value consent config.revert
    kr_refuse edited "$KR_ARG_PATH was edited by hand, and this would replace it"
  fi
  kr_same_ca || kr_refuse ca "the CA in the kubeconfig of the other node differs from $KR_ARG_CA_FILE on this node"
}

kr_local_disks() {
  awk '$3 ~ /^(ext[34]|xfs|btrfs|zfs)$/ && $2 !~ /kubelet|containerd|docker/ { print $2 }' /proc/mounts
}

# kr_newest_wal: refuses if another member directory on a local disk was written later. KR_ARG_GUESSED: the lost
# manifest may have named that one, for example after a restore.
kr_newest_wal() {
  local own later
  # shellcheck disable=SC2012 # names made by etcd
  own=$(ls -1t "$KR_ARG_WAL"/*.wal | head -n 1)
  # shellcheck disable=SC2046 # mount points have their blanks escaped
  later=$(kr_limit 120 find $(kr_local_disks) -xdev -maxdepth 7 -path '*/member/wal/*.wal' \
    -newer "$own" 2>/dev/null </dev/null)
  [ $? -ne 124 ] ||
    kr_refuse other_data "the search for other data of etcd took too long: restore the manifest manually"
  later=${later%%/member/wal/*}
  [ -z "$later" ] || kr_refuse other_data \
    "$later has later data of etcd than $KR_ARG_WAL: restore the manifest manually, with the right directory"
}

# KR_ARG_SIZE: of the file that the inspection has seen, in bytes.
# KR_ARG_WAL: of etcd, where its write-ahead log must be: without it, the member would start with an empty database.
kr_guard_manifest() {
  if [ -s "$KR_ARG_PATH" ] && [ "$(stat -L -c %s "$KR_ARG_PATH")" != "$KR_ARG_SIZE" ]; then
    kr_note "$KR_ARG_PATH was replaced in the meantime"
    return 1
  fi
  [ -n "${KR_ARG_WAL:-}" ] || return 0
  kr_limit 10 ls "$KR_ARG_WAL" 2>/dev/null </dev/null | grep -q '\.wal$' ||
    kr_refuse empty_etcd "$KR_ARG_WAL contains no WAL, and etcd would start without its data"
  [ -z "${KR_ARG_GUESSED:-}" ] || kr_newest_wal
}

# kr_predates_file: succeed if the process that kr_since has found is older than the manifest.
kr_predates_file() { [ "$KR_SINCE" -lt "$(stat -c %Z "$KR_ARG_PATH")" ]; }
kr_predecessor_has_ended() { ! kr_since "$KR_ARG_COMPONENT" || ! kr_predates_file; }

# kr_guard_upgraded: for the manifest of KR_ARG_COMPONENT, to which an upgrade has given the image KR_ARG_IMAGE.
# KR_ARG_MAY_RUN: the plan has allowed for that version to be running.
kr_guard_upgraded() {
  kr_images_in "$KR_ARG_PATH" | grep -qxF -e "$KR_ARG_IMAGE" || return 1
  # An API server that no longer listens takes up to a minute to end, and would be taken for the restored one.
  kr_wait 90 "the old $KR_ARG_COMPONENT to end" kr_predecessor_has_ended ||
    kr_refuse changed "the kubelet has not stopped the old $KR_ARG_COMPONENT"
  [ -n "${KR_ARG_MAY_RUN:-}" ] || ! kr_since "$KR_ARG_COMPONENT" ||
    kr_refuse changed "$KR_ARG_COMPONENT is running by now: finish the upgrade"
}
