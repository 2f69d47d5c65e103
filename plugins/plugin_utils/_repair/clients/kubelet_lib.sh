# shellcheck shell=sh
# Functions that the repairs of the kubelet share. The script arrives on stdin, so each command gets another stdin.
# Optional: keeps_kubelet

# kr_stop_kubelet: stop the kubelet before its files change, so that an interrupted run leaves it down (a finding), not
# running on old files. Do nothing with KR_ARG_KEEPS_KUBELET: the kubelet could not start again yet, and the step that
# repairs the last of its files stops it.
kr_stop_kubelet() {
  [ -z "${KR_ARG_KEEPS_KUBELET:-}" ] || return 0
  kr_limit 60 systemctl stop kubelet.service </dev/null >/dev/null 2>&1 ||
    kr_fail "kubelet.service could not be stopped"
}

# kr_put_stopped PATH MODE [OWNER] <content: stop the kubelet and write the file as kr_put does. The kubelet keeps
# running if there is no room for the new file, and is started again if the old one cannot be replaced.
kr_put_stopped() {
  local ran
  kr_stage "${1%/*}" "$1" "$2" "${3:-root:root}"
  ran=$(kr_unit_activity kubelet)
  (kr_stop_kubelet) || { rm -f "$KR_STAGED"; exit 4; }
  (kr_unstage) && return 0
  [ "$ran" != active ] || kr_start_kubelet
  exit 4
}

# kr_kubelet_env_files: print the environment files of the kubelet's unit. Old systemd answers with the singular.
kr_kubelet_env_files() {
  kr_limit 10 systemctl show --no-pager -p EnvironmentFiles kubelet.service </dev/null |
    sed -n 's/^EnvironmentFiles\{0,1\}=\(.*\) (ignore_errors=.*$/\1/p'
}

# kr_kubelet_healthy ADDRESS:PORT: succeed if the kubelet runs and its healthz is ok. Bypass any proxy of root's.
kr_kubelet_healthy() {
  local ask
  kr_own_process kubelet >/dev/null || return 1
  [ -n "$1" ] || return 0
  ask=http://$1/healthz
  if kr_have curl; then [ "$(curl -s -m $((3 * KR_FACTOR)) --noproxy '*' "$ask" </dev/null 2>/dev/null)" = ok ]
  elif kr_have wget; then
    [ "$(http_proxy='' no_proxy=${1%:*} wget -q -T $((3 * KR_FACTOR)) -O - "$ask" </dev/null 2>/dev/null)" = ok ]
  else grep -qiE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "${1##*:}") [0-9A-F:]+ 0A " /proc/net/tcp /proc/net/tcp6; fi
}

# kr_kubelet_comes_up ADDRESS:PORT: wait until the kubelet is healthy.
kr_kubelet_comes_up() { kr_wait_unit 60 "the kubelet to be healthy" kubelet kr_kubelet_healthy "$1"; }

# kr_new_kubelet WHY ADDRESS:PORT: restart the kubelet, and wait until it is healthy.
kr_new_kubelet() {
  kr_kubelet_anew "$1"
  kr_kubelet_comes_up "$2" ||
    kr_fail "the kubelet does not become healthy after its restart"
}

# kr_need_s_client ADDRESS:PORT: refuse if this node's openssl cannot connect to such an address. s_client knows IPv6
# since openssl 1.1, and in Red Hat's builds of 1.0; all of them take it in brackets.
kr_need_s_client() {
  local connects
  case $1 in '['*) ;; *) return 0 ;; esac
  connects="openssl on this node does not support IPv6 addresses (1.1 does)"
  case $(echo | kr_limit 5 openssl s_client -connect "$1" 2>&1) in
    *'byname failure'*)
      kr_refuse old_openssl "the serving certificate at $1 could not be determined: $connects" ;;
  esac
}

kr_cert_public() { kr_x509 -noout -pubkey 2>/dev/null; }

# kr_pair_good CERT KEY SECONDS: succeed if the two files match, and the certificate is valid for that long.
kr_pair_good() {
  [ -f "$1" ] && [ -s "$2" ] && kr_x509 -in "$1" -noout -checkend "$3" </dev/null >/dev/null 2>&1 &&
    [ "$(kr_cert_public <"$1")" = "$(openssl pkey -in "$2" -pubout </dev/null 2>/dev/null)" ]
}

# kr_credential_good FILE NODE CA [SECONDS]: succeed if FILE has a certificate for NODE with its key, signed by CA and
# valid for that long (default: an hour).
kr_credential_good() {
  kr_pair_good "$1" "$1" "${4:-3600}" || return 1
  [ "$(kr_subject <"$1")" = "CN=system:node:$2,O=system:nodes" ] || return 1
  kr_chains "$3" -purpose sslclient <"$1"
}

# kr_restart_in_pod PROGRAM UID: end the program in that static pod, so that the kubelet starts it with its files as
# they are now. The first process of a container ignores TERM unless it has a handler.
kr_restart_in_pod() {
  local ending pid
  ending=
  for pid in $(kr_own_pids "$1" static); do
    ! grep -qsF "pod$2" "/proc/$pid/cgroup" || ending="$ending $pid"
  done
  # shellcheck disable=SC2086 # a list of pids
  [ -z "$ending" ] || { kill $ending; sleep 2; kill -9 $ending; } 2>/dev/null || :
}
