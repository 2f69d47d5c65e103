# shellcheck shell=sh
# What several repairs of the kubelet share. The text itself comes in on stdin, so every command here gets another one.
# Optional: keeps_kubelet

# kr_stop_kubelet: before its files change, so that a run cut short leaves it down (and found), not running on old ones.
# With KR_ARG_KEEPS_KUBELET it could not start again yet, and the step that repairs the last of its files stops it.
kr_stop_kubelet() {
  [ -z "${KR_ARG_KEEPS_KUBELET:-}" ] || return 0
  kr_limit 60 systemctl stop kubelet.service </dev/null >/dev/null 2>&1 ||
    kr_fail "kubelet.service could not be stopped"
}

kr_start_kubelet() { kr_limit 60 systemctl start kubelet.service </dev/null >/dev/null 2>&1; }

# kr_put_stopped PATH MODE <content: as kr_put; kubelet keeps running if there is no room for a new file, and again
# if the old one cannot be replaced.
kr_put_stopped() {
  kr_stage "${1%/*}" "$1" "$2" root:root
  kr_ran=$(kr_limit 10 systemctl is-active kubelet.service </dev/null 2>/dev/null)
  (kr_stop_kubelet) || { rm -f "$KR_STAGED"; exit 4; }
  (kr_unstage) && return 0
  [ "$kr_ran" != active ] || kr_start_kubelet
  exit 4
}

# kr_kubelet_env_files: in which its unit has flags. Old versions of systemd answer with the singular.
kr_kubelet_env_files() {
  kr_limit 10 systemctl show --no-pager -p EnvironmentFiles kubelet.service </dev/null |
    sed -n 's/^EnvironmentFiles\{0,1\}=\(.*\) (ignore_errors=.*$/\1/p'
}

# kr_kubelet_healthy ADDRESS:PORT: whether it says so itself. A proxy of root's environment is not asked.
kr_kubelet_healthy() {
  kr_own_process kubelet >/dev/null || return 1
  [ -n "$1" ] || return 0
  kr_ask=http://$1/healthz
  if kr_have curl; then [ "$(curl -s -m $((3 * KR_FACTOR)) --noproxy '*' "$kr_ask" </dev/null 2>/dev/null)" = ok ]
  elif kr_have wget; then
    [ "$(http_proxy='' no_proxy=${1%:*} wget -q -T $((3 * KR_FACTOR)) -O - "$kr_ask" </dev/null 2>/dev/null)" = ok ]
  else grep -qiE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "${1##*:}") [0-9A-F:]+ 0A " /proc/net/tcp /proc/net/tcp6; fi
}

# kr_kubelet_comes_up ADDRESS:PORT: waits until it is healthy.
kr_kubelet_comes_up() { kr_wait_unit 60 "the kubelet to be healthy" kubelet kr_kubelet_healthy "$1"; }

# kr_kubelet_anew WHY: restarts it; containers keep running.
kr_kubelet_anew() {
  kr_limit 90 systemctl restart kubelet.service </dev/null >/dev/null 2>&1 ||
    kr_fail "the kubelet could not be restarted"
  kr_journal "restart kubelet"
  kr_did "restarted the kubelet$1"
}

# kr_new_kubelet WHY ADDRESS:PORT: the same, and waits until it is healthy.
kr_new_kubelet() {
  kr_kubelet_anew "$1"
  kr_kubelet_comes_up "$2" ||
    kr_fail "the kubelet does not become healthy after its restart"
}

# kr_can_look ADDRESS:PORT: refuses if it cannot be determined what the kubelet serves there. s_client knows IPv6
# since openssl 1.1, and in Red Hat's builds of 1.0; all of them take it in brackets.
kr_can_look() {
  case $1 in '['*) ;; *) return 0 ;; esac
  kr_connects="openssl on this node does not support IPv6 addresses (1.1 does)"
  case $(echo | kr_limit 5 openssl s_client -connect "$1" 2>&1) in
    *'byname failure'*)
      kr_refuse old_openssl "the serving certificate at $1 could not be determined: $kr_connects" ;;
  esac
}

kr_subject() { kr_x509 -noout -subject -nameopt RFC2253 2>/dev/null | sed 's/^subject= *//'; }

kr_cert_public() { kr_x509 -noout -pubkey 2>/dev/null; }

# kr_credential_good FILE NODE CA [SECONDS]: certificate and key in one file, matching, the node's own,
# from the CA, valid for that long (default: an hour).
kr_credential_good() {
  [ -f "$1" ] && [ -s "$1" ] || return 1
  [ "$(kr_subject <"$1")" = "CN=system:node:$2,O=system:nodes" ] || return 1
  kr_x509 -in "$1" -noout -checkend "${4:-3600}" </dev/null >/dev/null 2>&1 || return 1
  [ "$(kr_cert_public <"$1")" = "$(openssl pkey -in "$1" -pubout </dev/null 2>/dev/null)" ] || return 1
  kr_chains "$3" "$1"
}

# kr_chains CA FILE: rc alone is not enough, old openssl exits with 0 on errors.
kr_chains() {
  case $(openssl verify -partial_chain -purpose sslclient -CAfile "$1" "$2" </dev/null 2>/dev/null) in
    *": OK"*) return 0 ;;
  esac
  return 1
}
