# shellcheck shell=sh
# For settle.sh: what only waits for its next attempt, although a repair has removed the cause of its failure.
# KR_ARG_RESETTABLE: the static pods whose back-off the controller would end.
# KR_ARG_API_SERVICE: the address of the Service kubernetes.
# Optional: api_service resettable

# kr_backoff_left COMPONENT: print the seconds until the kubelet starts that static pod's container again, if it has
# announced a back-off since the container's last log line. Its messages spell the delay as 40s or 2m40s.
kr_backoff_left() {
  ! kr_own_process "$1" static >/dev/null || return 1
  kr_pod_log "$1"
  kr_ended=$(stat -L -c %Y "$KR_LOG" 2>/dev/null) && kr_kubelet_began=$(kr_started kubelet) || return 1
  [ "$kr_ended" -gt "$kr_kubelet_began" ] || return 1 # a new kubelet knows no back-off
  kr_log_end 5 kubelet 2000 "$((kr_ended + 1))" bare | awk -v name="$1" -v past="$(($(date +%s) - kr_ended))" '
    match($0, "ack-off [0-9ms]+ restarting failed container=" name " pod=" name "-[^ ]*_kube-system[(][0-9a-f]+[)]") {
      split(substr($0, RSTART, RLENGTH), word, " ")
      delay = split(word[2], part, "m") > 1 ? 60 * part[1] + part[2] : part[1] + 0
    }
    END { if (delay > past) print delay - past; else exit 1 }'
}

# kr_long_backoff: print a static pod that a new kubelet would start sooner, and when this kubelet was started. A new
# one needs up to 20 s while no API server answers. A controller would only exit again until its API server is ready.
kr_long_backoff() {
  for kr_pod in ${KR_ARG_RESETTABLE:-}; do
    case $kr_pod in etcd | kube-apiserver) kr_least=20 ;; *) kr_least=5 ;; esac
    kr_left=$(kr_backoff_left "$kr_pod") && [ "$kr_left" -gt "$kr_least" ] || continue
    case $kr_pod in etcd | kube-apiserver) ;; *) kr_ready_at 3 "$KR_URL" || continue ;; esac
    echo "$kr_pod $(kr_started kubelet)"
    return 0
  done
  return 1
}

# kr_forget_unanswered: a pod that has connected to the API before kube-proxy had its rules gets no answer for 30 s,
# because the kernel keeps sending its packets where the first one went. Drop only those entries of the kernel.
kr_forget_unanswered() {
  [ -n "${KR_ARG_API_SERVICE:-}" ] && kr_have conntrack || return 0
  case $KR_ARG_API_SERVICE in *:*) kr_family=ipv6 ;; *) kr_family=ipv4 ;; esac
  kr_limit 5 conntrack -D -f "$kr_family" -p tcp --state SYN_SENT --orig-dst "$KR_ARG_API_SERVICE" \
    --reply-src "$KR_ARG_API_SERVICE" </dev/null >/dev/null 2>&1 || :
}
