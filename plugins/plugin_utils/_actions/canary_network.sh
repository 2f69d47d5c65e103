# shellcheck shell=sh
# From the network namespace of the canary pod KR_ARG_NAME on this node: connects to the Service kubernetes and, with
# KR_ARG_DNS, resolves its name, for up to KR_ARG_SECONDS each. The pause image has no tools, but bash has sockets.
# Requires: dns name seconds
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node

# kr_canary_process: into KR_POD_PID, and the address of the Service as the kubelet gave it into KR_SERVICE.
kr_canary_process() {
  for kr_d in /proc/[0-9]*; do
    { read -r kr_comm <"$kr_d/comm"; } 2>/dev/null && [ "$kr_comm" = pause ] || continue
    grep -qsF "KUBEREVIVE_CANARY=$KR_ARG_NAME" "$kr_d/environ" || continue
    KR_POD_PID=${kr_d##*/}
    KR_SERVICE=$(tr '\000' '\n' <"$kr_d/environ" | sed -n 's/^KUBERNETES_SERVICE_HOST=//p')
    return 0
  done
  return 1
}

# kr_in_pod BASH WORD…
kr_in_pod() {
  kr_text=$1
  shift
  kr_limit 2 nsenter -t "$KR_POD_PID" -n bash -c "$kr_text" bash "$@"
}

# kr_dns_query NAME: a question for its A record (RFC 1035), in base64, so that it is sent in one piece.
kr_dns_query() {
  {
    printf 'kr\001\000\000\001\000\000\000\000\000\000'
    for kr_label in $(printf %s "$1" | tr . ' '); do printf "\\$(printf %03o "${#kr_label}")%s" "$kr_label"; done
    printf '\000\000\001\000\001'
  } | base64 | tr -d '\n'
}

# kr_dns_answers SERVER QUERY: without an error; with IPv6 only, the name exists and has no such record.
kr_dns_answers() {
  # shellcheck disable=SC2016 # of bash
  case $(kr_in_pod 'exec 3<>"/dev/udp/$1/53" && echo "$2" | base64 -d >&3 && exec dd bs=4 count=1 <&3' "$1" "$2" |
    od -An -tx1 | tr -d ' ') in 6b728??0) ;; *) return 1 ;; esac
}

# kr_canary_unreached: prints the first thing that the pod cannot reach.
kr_canary_unreached() {
  # shellcheck disable=SC2016 # of bash
  kr_wait "$KR_ARG_SECONDS" "the Service" kr_in_pod ': 3<>"/dev/tcp/$1/443"' "$KR_SERVICE" >/dev/null ||
    { echo "connect to the Service kubernetes at $KR_SERVICE"; return; }
  [ -n "$KR_ARG_DNS" ] || return 0
  kr_resolver=/proc/$KR_POD_PID/root/etc/resolv.conf
  kr_server=$(awk '$1 == "nameserver" { print $2; exit }' "$kr_resolver")
  kr_domain=$(awk '$1 == "search" && $3 ~ /^svc\./ { print $3 }' "$kr_resolver")
  kr_name=kubernetes.default.${kr_domain:-svc.cluster.local}
  kr_wait "$KR_ARG_SECONDS" DNS kr_dns_answers "$kr_server" "$(kr_dns_query "$kr_name")" >/dev/null ||
    echo "resolve $kr_name at $kr_server"
}

for kr_tool in nsenter bash od timeout; do
  kr_have "$kr_tool" || kr_refuse no_tool "there is no $kr_tool on this node to test the network of the pod with"
done
kr_canary_process && [ -n "$KR_SERVICE" ] && kr_wait 10 "the pod" kr_in_pod : ||
  kr_refuse no_process "the pod runs, but its network namespace cannot be entered"
kr_failed=$(kr_canary_unreached)
if [ -n "$kr_failed" ]; then
  [ -d "/proc/$KR_POD_PID" ] || kr_refuse no_process "the pod was stopped while its network was tested"
  kr_value unreached "$kr_failed"
  kr_value forward_policy "$(kr_limit 10 iptables -w -S FORWARD 2>/dev/null | sed -n 's/^-P FORWARD //p')"
fi
