# shellcheck shell=sh
# Puts a new manifest of kube-apiserver in place of the one that was inspected, with the files it needs, waits until the
# new kube-apiserver is ready, and puts the old manifest back if it does not become so.
# KR_ARG_FILE, KR_ARG_SHA256 (as inspected), KR_ARG_CONTENT and KR_ARG_NEW_SHA256;
# KR_ARG_AUTHN_FILE, KR_ARG_AUTHN, KR_ARG_AUTHN_SHA256; KR_ARG_PATCH_FILE, KR_ARG_PATCH: contents in base64;
# KR_ARG_ADDRESS … KR_ARG_KEY: as in kr_health.
# KR_ARG_LASTING: why the new manifest stays once its kube-apiserver has answered, even if that is not ready.
# Writes only: kube-apiserver's own manifest.
# Needs: api.sh change_lines.sh
# Optional: address authn authn_file authn_sha256 content file lasting new_sha256 patch patch_file port sha256

# kr_write PATH BASE64 MODE OWNER: back up and write a file that goes with the manifest, unless PATH is empty.
kr_write() {
  [ -n "$1" ] || return 0
  mkdir -p "${1%/*}" || kr_fail "${1%/*} could not be created"
  [ ! -e "$1" ] || kr_backup "$1"
  printf %s "$2" | base64 -d | kr_put "$1" "$3" "$4" || exit 4
  kr_did "wrote $1"
}

# kr_ready SECOND: succeed if a kube-apiserver that started after that time is ready. Set KR_HAS_SERVED if it answers.
kr_ready() {
  kr_newer kube-apiserver "$1" || return 1
  ! kr_ready_at 3 "https://$(kr_host "$KR_ARG_ADDRESS"):$KR_ARG_PORT" || return 0
  case $KR_SAID in *@code=[1-5]*) KR_HAS_SERVED=yes ;; esac
  return 1
}

# kr_manifest_back WHY: restore the old files unless the change must last, and fail.
kr_manifest_back() {
  [ -z "${KR_ARG_LASTING:-}" ] || [ -z "$KR_HAS_SERVED" ] || kr_fail "$1; $KR_ARG_LASTING"
  # The old kube-apiserver may not start with the new authentication configuration.
  [ -z "$KR_ARG_AUTHN_SHA256" ] || kr_lines_back kr_put "$KR_ARG_AUTHN_FILE"
  kr_lines_back kr_put_manifest "$KR_ARG_FILE" || kr_fail "$1; there is no copy of the old manifest"
  kr_urge_back
  kr_fail "$1; the old manifest was restored"
}

kr_alone control_plane 300
KR_HAS_SERVED=''
if [ "$(kr_sha256 <"$KR_ARG_FILE")" = "$KR_ARG_NEW_SHA256" ]; then
  kr_note "$KR_ARG_FILE is already correct"
else
  kr_need_sum "$KR_ARG_FILE" "$KR_ARG_SHA256"
  if [ -n "$KR_ARG_AUTHN_FILE" ] && [ -e "$KR_ARG_AUTHN_FILE" ] &&
    [ "$(kr_sha256 <"$KR_ARG_AUTHN_FILE")" != "$KR_ARG_AUTHN_SHA256" ] &&
    [ "$(base64 <"$KR_ARG_AUTHN_FILE" | tr -d '\n')" != "$KR_ARG_AUTHN" ]; then
    kr_refuse changed "$KR_ARG_AUTHN_FILE changed after it was inspected: move it away or run again"
  fi
  kr_have curl || kr_refuse no_curl "there is no curl on this node to verify the new kube-apiserver with: install it"
  kr_before=$(kr_started kube-apiserver) || kr_before=0
  kr_backup "$KR_ARG_FILE"
  # Keep an existing file's mode and owner: kube-apiserver may not run as root.
  kr_mode=$(stat -L -c %a "$KR_ARG_AUTHN_FILE" 2>/dev/null)
  kr_owner=$(stat -L -c %u:%g "$KR_ARG_AUTHN_FILE" 2>/dev/null)
  kr_mode=${kr_mode:-600} kr_owner=${kr_owner:-root:root}
  kr_write "$KR_ARG_AUTHN_FILE" "$KR_ARG_AUTHN" "$kr_mode" "$kr_owner"
  kr_write "$KR_ARG_PATCH_FILE" "$KR_ARG_PATCH" 600 root:root
  printf %s "$KR_ARG_CONTENT" | base64 -d | kr_rewrite kr_put_manifest "$KR_ARG_FILE" || exit 4
  kr_did "changed $KR_ARG_FILE; the kubelet starts a new kube-apiserver"
  [ -z "$KR_ARG_PATCH_FILE" ] ||
    kr_to_do "kubeadm-config cannot contain probes: use --patches ${KR_ARG_PATCH_FILE%/*} for the next kubeadm upgrade"
  kr_urge_kubelet 60 replace kube-apiserver kr_newer kube-apiserver "$kr_before"
  kr_wait 180 "a new kube-apiserver to be ready at $KR_ARG_ADDRESS:$KR_ARG_PORT" kr_ready "$kr_before" ||
    kr_manifest_back "the new kube-apiserver is not ready within $((180 * KR_FACTOR)) s"
  kr_note "kube-apiserver is ready"
fi
