# shellcheck shell=sh
# Moves the kubelet's self-signed certificate and key away, and verifies that it serves new ones; otherwise restores
# them. If the kubelet does not run, the files are only moved: kubelet_start starts it.
# Needs: kubelet_lib.sh
# Requires: at cert_dir healthz lives
KR_CRT=$KR_ARG_CERT_DIR/kubelet.crt
KR_KEY=$KR_ARG_CERT_DIR/kubelet.key
kr_have openssl ||
  kr_refuse no_openssl "openssl is not installed on this node, so the served certificate cannot be verified"

kr_serves_it() { kr_pair_good "$KR_CRT" "$KR_KEY" "$KR_ARG_LIVES" && kr_shows "$KR_ARG_AT" "$KR_CRT"; }

# kr_serving_take FILE: remove the file if this run has an equal backup, else move it away.
kr_serving_take() {
  local copy
  [ -e "$1" ] || [ -L "$1" ] || return 0
  if copy=$(kr_kept "$1") && [ ! -L "$1" ] && cmp -s "$1" "$copy"; then
    rm -f "$1" || kr_fail "could not move $1 away"
    kr_journal "moved $1 to $copy"
  else kr_move_away "$1"; fi
}

kr_serving_healthy() { kr_kubelet_comes_up "$KR_ARG_HEALTHZ"; }

# kr_put_back WHY: restore the old certificate and then its key (see below), start the kubelet, and fail.
kr_put_back() {
  local file copy
  KR_DOWN=
  kr_limit 60 systemctl stop kubelet.service </dev/null >/dev/null 2>&1
  for file in "$KR_CRT" "$KR_KEY"; do
    copy=$(kr_kept "$file") && ! cmp -s "$file" "$copy" || continue
    [ ! -e "$file" ] || kr_move_away "$file"
    [ ! -d "$file" ] && kr_clone "$copy" "$file" || kr_note "could not restore $file from $copy"
  done
  kr_start_kubelet
  kr_serving_healthy || kr_fail "$1; the old certificate and key were restored, but the kubelet is not healthy"
  kr_fail "$1; the old certificate and key were restored, and the kubelet is healthy"
}

if ! kr_pair_good "$KR_CRT" "$KR_KEY" "$KR_ARG_LIVES"; then
  kr_ran=
  ! kr_kubelet_healthy "$KR_ARG_HEALTHZ" || kr_ran=yes
  [ -z "$kr_ran" ] || kr_need_s_client "$KR_ARG_AT"
  kr_backup "$KR_KEY" "$KR_CRT"
  KR_DOWN=$kr_ran
  trap '[ -z "$KR_DOWN" ] || kr_put_back "the repair was interrupted, or the old files could not be moved away"' EXIT
  kr_trap_signals
  [ -z "$kr_ran" ] || kr_stop_kubelet
  # The key first: a run that is cut short here leaves a certificate that is found again.
  kr_serving_take "$KR_KEY"
  kr_serving_take "$KR_CRT"
  kr_did "moved $KR_CRT and its key away"
  if [ -n "$kr_ran" ]; then
    kr_start_kubelet || kr_put_back "the kubelet does not start without its old serving certificate"
    kr_serving_healthy || kr_put_back "the kubelet does not become healthy without its old serving certificate"
    kr_wait 60 "the kubelet to serve a new certificate at $KR_ARG_AT" kr_serves_it ||
      kr_put_back "the kubelet does not serve a new certificate at $KR_ARG_AT"
    KR_DOWN=
    kr_did "restarted the kubelet; it serves its new certificate, valid until $(kr_ends <"$KR_CRT")"
  fi
fi
