# shellcheck shell=sh disable=SC2030,SC2031 # the fields of a row are only used within its loop
# Puts the manifests back that kubeadm saved before an upgrade. KR_ARG_ROWS: new image|old image|manifest.
# KR_ARG_RUNNING: the components that may run in the new version. KR_ARG_STAGED: kubeadm's directories to move away.
# Writes only: the manifests that kubeadm has replaced, and its own directories.
# Needs: api.sh
# Requires: conf_dir rows
# Optional: running staged

# kr_with_image IMAGE FILE: succeed if the manifest uses the image.
kr_with_image() { kr_images_in "$2" | grep -qxF -e "$1"; }

# kr_upgrade_rows COMMAND: run it for each manifest that still has the new image, with the newest backup in KR_SAVED.
kr_upgrade_rows() {
  local new file
  printf '%s\n' "$KR_ARG_ROWS" | while IFS='|' read -r new KR_OLD_IMAGE KR_PATH; do
    kr_with_image "$new" "$KR_PATH" || continue
    KR_SAVED='' KR_NAME=${KR_PATH##*/}
    for file in "$KR_ARG_CONF_DIR"/tmp/kubeadm-backup-manifests-*/"$KR_NAME"; do
      ! kr_with_image "$KR_OLD_IMAGE" "$file" || KR_SAVED=$file
    done
    "$1" </dev/null
  done || exit $?
}

# kr_upgrade_is_old: succeed if the process that kr_since found is older than the manifest.
kr_upgrade_is_old() { [ "$KR_SINCE" -lt "$(stat -c %Z "$KR_PATH")" ]; }
kr_upgrade_old_has_ended() { ! kr_since "${KR_NAME%.yaml}" || ! kr_upgrade_is_old; }

kr_upgrade_may_run() { printf '%s\n' "${KR_ARG_RUNNING:-}" | grep -qxF -e "${KR_NAME%.yaml}"; }
kr_has_keys() { grep -q -e --encryption-provider-config "$1"; }

kr_upgrade_check() {
  [ -n "$KR_SAVED" ] ||
    kr_refuse no_backup "kubeadm has no backup of $KR_NAME with $KR_OLD_IMAGE in $KR_ARG_CONF_DIR/tmp"
  ! kr_has_keys "$KR_PATH" || kr_has_keys "$KR_SAVED" ||
    kr_refuse encrypted "$KR_SAVED lacks --encryption-provider-config, so Secrets could not be read: finish the upgrade"
  kr_upgrade_may_run || ! kr_since "${KR_NAME%.yaml}" || kr_upgrade_is_old ||
    kr_refuse changed "${KR_NAME%.yaml} is running by now: finish the upgrade"
}

kr_upgrade_keep() {
  # An API server that no longer listens takes up to a minute to end, and would be taken for the restored one.
  kr_wait 90 "the old ${KR_NAME%.yaml} to end" kr_upgrade_old_has_ended ||
    kr_refuse changed "the kubelet has not stopped the old ${KR_NAME%.yaml}"
  kr_upgrade_check
  kr_backup "$KR_PATH"
}

kr_upgrade_back() {
  local name before patience
  name=${KR_NAME%.yaml}
  before=$(kr_started "$name")
  kr_put_manifest "$KR_PATH" 600 root:root <"$KR_SAVED"
  kr_did "restored $KR_PATH from $KR_SAVED"
  if [ -n "$before" ]; then patience=90; set -- kr_newer "$name" "$before"
  else patience=30; set -- kr_since "$name"; fi
  kr_urge_kubelet "$patience" replace "$name" "$@"
  kr_wait 120 "$name to start" "$@" || kr_fail "$name has not started"
}

kr_upgrade_forget() {
  [ -d "$KR_ARG_CONF_DIR/tmp/$1" ] || return 0
  kr_move_away "$KR_ARG_CONF_DIR/tmp/$1"
  kr_did "moved $KR_ARG_CONF_DIR/tmp/$1 to $KR_MOVED_TO"
}

kr_upgrade_rows kr_upgrade_check
kr_no_obstacle
kr_alone control_plane 300
kr_upgrade_rows kr_upgrade_keep
kr_upgrade_rows kr_upgrade_back
kr_each "${KR_ARG_STAGED:-}" kr_upgrade_forget
