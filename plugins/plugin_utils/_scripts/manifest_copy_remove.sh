# shellcheck shell=sh
# Moves KR_ARG_COPIES, which the kubelet runs instead of KR_ARG_MANIFEST, to the backup directory, and back if that does
# not help. KR_ARG_ADDRESS … KR_ARG_KEY: as in kr_health. Needs api.sh.
# Writes only: files that define the pod of kube-apiserver.

kr_newline='
'
kr_copy_ready() { kr_ready_at 3 "https://$(kr_host "$KR_ARG_ADDRESS"):$KR_ARG_PORT"; }

# kr_copy_each COMMAND…: for each copy.
kr_copy_each() {
  kr_copies="$KR_ARG_COPIES$kr_newline"
  while [ -n "$kr_copies" ]; do
    "$@" "${kr_copies%%"$kr_newline"*}"
    kr_copies=${kr_copies#*"$kr_newline"}
  done
}

kr_copy_check() {
  [ "$(readlink -f "$KR_ARG_MANIFEST")" != "$(readlink -f "$1")" ] ||
    kr_refuse same_file "$1 and $KR_ARG_MANIFEST are the same file, so it is not why kube-apiserver exits"
}

kr_copy_out() {
  [ -e "$1" ] || return 0
  rm -f "$1" || kr_fail "could not remove $1"
  kr_did "moved $1 away"
}

kr_copy_back() {
  kr_copy_kept=$(kr_kept "$1") || return 0
  cp -a "$kr_copy_kept" "${1%/*}/.kuberevive.$$" && mv "${1%/*}/.kuberevive.$$" "$1" ||
    kr_fail "kube-apiserver is not ready, and $1 could not be restored from $kr_copy_kept"
}

kr_alone control_plane 300
[ -s "$KR_ARG_MANIFEST" ] || kr_refuse changed "$KR_ARG_MANIFEST was removed after it was inspected: run again"
! kr_copy_ready || kr_refuse changed "kube-apiserver is ready by now, so it is not restarted with another manifest"
kr_copy_each kr_copy_check
kr_copy_each kr_backup
kr_copy_each kr_copy_out
if ! kr_wait 180 "kube-apiserver to be ready at $KR_ARG_ADDRESS:$KR_ARG_PORT" kr_copy_ready; then
  kr_copy_each kr_copy_back
  kr_fail "kube-apiserver is not ready with $KR_ARG_MANIFEST either; the copies were moved back"
fi
kr_note "kube-apiserver is ready"
