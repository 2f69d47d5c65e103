# shellcheck shell=sh
# Waits until the repaired parts work again, for at most KR_ARG_SECONDS. Then tests writes through this node's own
# kube-apiserver, if KR_ARG_CANARY has a name for the test objects. A denial by admission is no failure, because only a
# working API server asks a webhook, a policy or a quota.
#
# What is waited for:
#   HEALTHZ    the kubelet's health endpoint, as ADDRESS:PORT; may be empty
#   ADDRESS    the API server of a control plane node, with CA, CERT and KEY of kr_health. CONFS: admin kubeconfigs
#   NODES      the Nodes whose leases must be renewed
#   LEADERS    set to wait for the leases of the controllers, too, and for the Nodes to be Ready
#   UNELECTED  the controllers that work without a lease
#   ADDONS     the API paths of the Deployments and DaemonSets that must have a ready pod
#   STUCK      a finding of this node that needs a repair; the wait for this node then ends once nothing changes
#   BLOCKED_BY a finding of any node that needs a repair. The add-ons and the Nodes BLOCKED_NODES then come last, and
#              the wait for them ends once nothing changes
#   MORE       set if the controller calls again after the time is up; nothing is written until then
# What is tested, besides a ConfigMap:
#   COVERED    the encrypted resources. All their objects are read, and a Secret is written
#   PEERS      the other API servers, as kr_aim takes them. Each must read that Secret
#   UNASKED    the other control plane nodes whose own address is unknown
#   WORKS      set to test a Deployment without replicas, whose IMAGE is never pulled
# Ends early with the value "backoff" if a static pod waits long for its next start: see backoffs.sh.
# Needs: admin.sh backoffs.sh list.sh rows.sh
# Requires: seconds
# Optional: addons address at canary confs covered healthz image leaders more nodes peers stuck unasked unelected
# Optional: blocked_by blocked_nodes works
KR_SEEN=
KR_NODES=${KR_ARG_NODES:-} KR_ADDONS=${KR_ARG_ADDONS:-} KR_LAST=${KR_ARG_BLOCKED_BY:-} KR_BLOCKER=
[ -z "$KR_LAST" ] || KR_ADDONS=

# kr_not_fresh: print the wanted leases that are older than 25 s, unless they were renewed since the first poll: the
# clocks may differ. Stdin has the lines of kr_wanted, the leases of the first poll, a line @now, and the newest leases.
kr_not_fresh() {
  awk -v now="$(date -u +%s)" '
    function epoch(t,  a, y, m, days) {
      if (split(t, a, /[-T:.Z]/) < 6) return 0
      y = a[1]; m = a[2]
      if (m <= 2) { y--; m += 12 }
      days = 365 * y + int(y / 4) - int(y / 100) + int(y / 400) + int((153 * (m - 3) + 2) / 5) + a[3] - 719469
      return (days * 24 + a[4]) * 3600 + a[5] * 60 + a[6]
    }
    $1 == "@now" { second = 1; next }
    $1 == "@wanted" { w[++n] = $2; next }
    NF >= 4 && !/^@|^curl: / { key = $1 "/" $2; if (second) renewed[key] = $4; else before[key] = $4 }
    END {
      for (i = 1; i <= n; i++) {
        r = renewed[w[i]]
        if (r == "" || (now - epoch(r) > 25 && (before[w[i]] == "" || before[w[i]] == r))) printf "%s ", w[i]
      }
    }'
}

# kr_wanted: print a line for each lease that must be renewed. Thousands of them would not fit into an argument.
kr_wanted() {
  local name
  for name in ${KR_ARG_LEADERS:+kube-controller-manager kube-scheduler}; do
    printf '%s\n' "${KR_ARG_UNELECTED:-}" | grep -qxF "$name" || printf '@wanted kube-system/%s\n' "$name"
  done
  for name in $KR_NODES; do printf '@wanted kube-node-lease/%s\n' "$name"; done
}

# kr_leases KUBECONFIG: print a row for each lease of a node or of a controller.
kr_leases() {
  kr_list "$1" 9 "$KR_LEASES_OF/kube-node-lease/leases?includeObject=Object" \
    "$KR_LEASES_OF/kube-system/leases?includeObject=Object" | kr_rows lease lease
}

# kr_read: set KR_CONF to the first admin kubeconfig that is accepted, and KR_LEASES to the rows of the leases.
kr_read() {
  local conf
  for conf in $KR_ARG_CONFS; do
    [ -s "$conf" ] || continue
    KR_CONF=$conf
    # shellcheck disable=SC2016 # said when asked
    kr_try 'kr_leases "$KR_CONF"'
    KR_LEASES=$KR_SAID
    case $KR_LEASES in *@code=401* | *@code=403*) ;; *) break ;; esac
  done
}

# kr_code_in RESPONSE: print the first HTTP code or error of curl in the response.
kr_code_in() { printf '%s\n' "$1" | grep -E '^(@code=|curl: )' | head -n 1; }

# kr_find_pending: set KR_WAITS to the first thing that does not work yet, or to nothing, and KR_STALE to the old
# leases. Set KR_FOR_OTHERS if that is one of the Nodes, whose wait no finding of this node explains.
kr_find_pending() {
  local why table old addon
  KR_WAITS='' KR_STALE='' KR_FOR_OTHERS=''
  if [ -n "$KR_ARG_HEALTHZ" ] && ! kr_get /dev/null 3 "http://$KR_ARG_HEALTHZ/healthz" | grep -qx '@code=200'; then
    KR_WAITS="its kubelet to be healthy"
    return
  fi
  [ -n "$KR_ARG_ADDRESS" ] || return 0
  kr_ready_at 3 "$KR_URL" || { KR_WAITS="its kube-apiserver to be ready ($(kr_code_in "$KR_SAID"))"; return; }
  kr_read
  [ -n "$KR_CONF" ] || return 0 # there is none, and none will come: only other nodes can wait for the leases
  why=$(kr_list_failure "$KR_LEASES")
  [ -z "$why" ] || { KR_WAITS="the leases to be readable from its kube-apiserver ($why)"; return; }
  [ -n "$KR_SEEN" ] || KR_SEEN=$KR_LEASES
  KR_STALE=$({ kr_wanted; printf '%s\n@now\n%s\n' "$KR_SEEN" "$KR_LEASES"; } | kr_not_fresh)
  case $KR_STALE in *kube-node-lease/*) KR_FOR_OTHERS=yes ;; esac
  if [ -n "$KR_STALE" ]; then KR_WAITS="these leases to be renewed: ${KR_STALE% }"; return; fi
  [ -n "$KR_ARG_LEADERS" ] || return 0
  table=$(kr_list "$KR_CONF" 9 "/api/v1/nodes?includeObject=None" | kr_rows node)
  why=$(kr_list_failure "$table")
  [ -z "$why" ] || { KR_WAITS="the nodes to be readable from its kube-apiserver ($why)"; return; }
  old=$({ kr_wanted; printf '%s\n' "$table"; } | awk '
    $1 == "@wanted" { if (sub(/^kube-node-lease\//, "", $2)) w[++n] = $2; next }
    $2 ~ /^Ready(,|$)/ { ready[$1] = 1 }
    END { for (i = 1; i <= n; i++) if (!(w[i] in ready)) printf " %s", w[i] }')
  if [ -n "$old" ]; then KR_WAITS="these nodes to be Ready:$old" KR_FOR_OTHERS=yes; return; fi
  for addon in $KR_ADDONS; do
    kr_send_as_admin 8 GET "$addon?pretty=0"
    case $KR_CODE:$KR_BODY in
      200:*'"readyReplicas":'[1-9]* | 200:*'"numberReady":'[1-9]*) ;;
      200:*'"spec":{"replicas":0,'* | 200:*'"desiredNumberScheduled":0,'*'"observedGeneration":'*) ;;
      200:*) KR_WAITS="a pod of ${addon##*/} to be ready" ;;
    esac
  done
}

# kr_find_pending_in_order: as kr_find_pending. Once all else works, go on with what an open problem may block.
kr_find_pending_in_order() {
  kr_find_pending
  [ -z "$KR_WAITS" ] && [ -n "$KR_LAST" ] || return 0
  KR_NODES="$KR_NODES$NL${KR_ARG_BLOCKED_NODES:-}" KR_ADDONS=${KR_ARG_ADDONS:-} KR_BLOCKER=$KR_LAST KR_LAST=
  kr_find_pending
}

KR_POLICY='refused by policy: '
# kr_refused: succeed if admission has denied the last request. "User … cannot create resource" is no such denial:
# authorization, which comes first, says that.
kr_refused() {
  case $KR_CODE:$KR_BODY in
    4??:*"admission webhook"*denied* | 4??:*ValidatingAdmissionPolicy*) ;;
    403:*" cannot "*" resource "*) return 1 ;;
    403:*"is forbidden: "*) ;;
    *) return 1 ;;
  esac
}

# kr_canary NAME VERSION RESOURCE KIND FIELD KEY WANT: write an object with KEY in its FIELD, read it back as WANT
# through each API server, and delete it. Print what has failed.
kr_canary() {
  local all json unread peer
  case $2 in */*) all=/apis/$2 ;; *) all=/api/$2 ;; esac
  all=$all/namespaces/kube-system/$3
  json="{\"apiVersion\":\"$2\",\"kind\":\"$4\",\"metadata\":{\"name\":\"$1\"},\"$5\":{\"$6\":\"$KR_RUN\"}}"
  kr_request_piped 8 POST "$all?pretty=0" json "$json"
  if [ "$KR_CODE" = 409 ]; then # left by a run that was killed
    kr_send_as_admin 8 DELETE "$all/$1?pretty=0"
    kr_request_piped 8 POST "$all?pretty=0" json "$json"
  fi
  [ "$KR_CODE" = 201 ] || { kr_describe_failure "write of $3"; return; }
  unread=$(for peer in '' $KR_ARG_PEERS; do
    kr_read_back "$peer" "$all/$1" "\"$6\":\"$7\"" "$3" || break
  done)
  kr_send_as_admin 8 DELETE "$all/$1?pretty=0"
  if [ -n "$unread" ]; then printf '%s' "$unread"
  elif [ "$KR_CODE" != 200 ]; then kr_describe_failure "delete of $3 $1, which still exists"; fi
}

# kr_read_back PEER PATH TEXT RESOURCE: read the object through the API server PEER, or through this node's if PEER is
# empty. Print the failure and fail unless the object contains TEXT.
kr_read_back() (
  # shellcheck disable=SC2034 # for api.sh
  [ -z "$1" ] || { KR_TRUST=''; kr_aim "$1"; }
  kr_send_as_admin 8 GET "$2?pretty=0"
  # The peer's certificate may be from another CA, or lack the address that the peer advertises.
  if kr_unverified "$KR_BODY" && kr_trust; then kr_send_as_admin 8 GET "$2?pretty=0"; fi
  case $KR_CODE$KR_BODY in
    200*"$3"*) ;;
    *) kr_describe_failure "read of $4 at $KR_URL${KR_ARG_AT:+ on $KR_ARG_AT}"; return 1 ;;
  esac
)

# kr_readable RESOURCE: list all objects of the resource, and print the failure. For a table, the API server decrypts
# each object but sends none.
kr_readable() (
  root=$(kr_root "$1") || { echo "list of $1: $root"; return; }
  [ -n "$root" ] || return 0 # a configuration may name what no API serves
  # shellcheck disable=SC2034 # for list.sh
  KR_LIST_SECONDS=500
  answer=$(kr_list "$KR_CONF" 30 "$root/${1%%.*}?includeObject=None" | grep -v '^{')
  case $answer in *@code=200 | *@code=404) ;; *) echo "list of $1: $(kr_list_failure "$answer")" ;; esac
)

# kr_works NAME: create a Deployment without replicas, wait until its controller has seen it, and delete it. Print what
# has failed.
kr_works() {
  local deployments json failure
  deployments=/apis/apps/v1/namespaces/kube-system/deployments
  json="{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"metadata\":{\"name\":\"$1\"},\"spec\":{\"replicas\":0,
    \"selector\":{\"matchLabels\":{\"app\":\"$1\"}},\"template\":{\"metadata\":{\"labels\":{\"app\":\"$1\"}},
    \"spec\":{\"containers\":[{\"name\":\"canary\",\"image\":\"$KR_ARG_IMAGE\"}]}}}}"
  kr_request_piped 8 POST "$deployments?pretty=0" json "$json"
  case $KR_CODE in
    201 | 409) ;; # left by a run that was killed
    *) kr_describe_failure "write of deployments"; return ;;
  esac
  failure=
  kr_wait 30 "a controller to process a Deployment" kr_is_observed "$1" "$deployments" >/dev/null ||
    failure=$(kr_describe_failure "no controller has processed a Deployment within 30 s")
  kr_request_piped 8 DELETE "$deployments/$1?pretty=0" json '{"propagationPolicy":"Background"}'
  printf '%s' "$failure"
}

# kr_is_observed NAME LIST_PATH: succeed if the controller of that Deployment has written its status.
kr_is_observed() {
  kr_send_as_admin 8 GET "$2/$1?pretty=0"
  case $KR_CODE$KR_BODY in 200*'"observedGeneration":'*) return 0 ;; *) return 1 ;; esac
}

# kr_prove NAME: test a ConfigMap or, if a policy refuses that, a Lease; a Secret, if those are encrypted; and read all
# that is encrypted. Report the first failure, else what a policy refused, else ok.
kr_prove() {
  local peers covered want
  peers=$KR_ARG_PEERS
  KR_ARG_PEERS=
  KR_BARRED=
  KR_NO=$(kr_canary "$1" v1 configmaps ConfigMap data run "$KR_RUN")
  case $KR_NO in
    "$KR_POLICY"write*)
      kr_sort_result "$KR_NO" "$(kr_canary "$1" coordination.k8s.io/v1 leases Lease spec holderIdentity "$KR_RUN")" ;;
    *) kr_sort_result "" "$KR_NO" ;;
  esac
  KR_ARG_PEERS=$peers
  for covered in $KR_ARG_COVERED; do
    [ -z "$KR_NO" ] || break
    KR_NO=$(kr_readable "$covered")
    if [ -z "$KR_NO" ] && [ "$covered" = secrets ]; then
      want=$(printf %s "$KR_RUN" | base64 | tr -d '\n')
      kr_sort_result "" "$(kr_canary "$1" v1 secrets Secret stringData run "$want")"
      [ -z "${KR_ARG_UNASKED:-}" ] || KR_BARRED=${KR_BARRED:-$(kr_unasked)}
    fi
  done
  [ -n "$KR_NO" ] || [ -z "$KR_ARG_WORKS" ] || kr_sort_result "" "$(kr_works "$1")"
  if [ -n "$KR_NO" ]; then kr_report_canary failed "$KR_NO"
  elif [ -n "$KR_BARRED" ]; then kr_report_canary unproven "$KR_BARRED"
  else kr_report_canary ok ok; fi
}

# kr_report_canary STATE MESSAGE: send the state, by which the controller decides, and the words for the operator.
kr_report_canary() { kr_value canary_state "$1"; kr_value canary "$2"; }

# kr_unasked: print the names of the control plane nodes through which the Secret was not read.
# shellcheck disable=SC2086 # a list of names
kr_unasked() {
  printf 'could not be tried: a Secret was read through no API server of'
  printf ' %s' $KR_ARG_UNASKED
  printf ', because no address of their own is known'
}

# kr_sort_result EARLIER RESULT: set KR_NO to a RESULT that is a failure. If a policy has denied the test instead, keep
# the first denial in KR_BARRED: EARLIER, or else RESULT.
kr_sort_result() {
  KR_NO=$2
  case $2 in
    "$KR_POLICY"*)
      KR_BARRED=${KR_BARRED:-${1:-$2}}
      KR_NO= ;;
  esac
}

# kr_describe_failure WHAT: print that WHAT has failed or was denied by a policy, with the last response.
kr_describe_failure() {
  if kr_refused; then printf %s "$KR_POLICY"; fi
  echo "$1: HTTP $KR_CODE $(printf '%s\n' "$KR_BODY" | grep -v '^@code=' | tr -s '\n\t ' ' ' | cut -c1-300)"
}

# kr_no_progress: succeed if a longer wait is useless, and set KR_NO_PROGRESS to the reason: curl is missing, or nothing
# has changed for ten seconds while a finding explains the wait. A restarted process counts as a change.
kr_no_progress() {
  local finding sign
  if ! kr_have curl; then
    KR_NO_PROGRESS="there is no curl on this node to query it with"
    return 0
  fi
  finding=$KR_BLOCKER
  [ -n "$finding${KR_FOR_OTHERS:-}" ] || finding=${KR_ARG_STUCK:-}
  [ -n "$finding" ] || return 1
  sign="${KR_WAITS%% after *} $(kr_started etcd) $(kr_started kube-apiserver)"
  if [ "$sign" != "$KR_SIGN" ]; then KR_SIGN=$sign KR_MOVED=$KR_TICK; fi
  [ $((KR_TICK - KR_MOVED)) -ge 10 ] || return 1
  KR_NO_PROGRESS="nothing has changed for 10 s, and $finding needs a repair"
}

kr_tick
kr_begun=$KR_TICK
KR_SIGN='' KR_MOVED=$KR_TICK KR_NO_PROGRESS='' KR_BACKOFF_AT=0
while :; do
  kr_forget_unanswered
  kr_find_pending_in_order
  kr_tick
  kr_took=$((KR_TICK - kr_begun))
  if [ "$KR_TICK" -ge "$KR_BACKOFF_AT" ]; then
    KR_BACKOFF_AT=$((KR_TICK + 3)) # reading the journal costs more than a poll
    KR_BACKOFF=$(kr_long_backoff) && break
  fi
  if [ -z "$KR_WAITS" ] || [ "$kr_took" -ge "$KR_ARG_SECONDS" ] || kr_no_progress; then break; fi
  kr_between_polls
done
kr_value took "$kr_took"
[ -z "$KR_NO_PROGRESS" ] || kr_value no_progress "$KR_NO_PROGRESS"
[ -z "$KR_WAITS" ] || kr_value waits "$KR_WAITS"
if [ -n "$KR_BACKOFF" ]; then kr_value backoff "$KR_BACKOFF"
elif [ -n "$KR_WAITS" ] && [ -z "$KR_NO_PROGRESS" ] && [ -n "${KR_ARG_MORE:-}" ]; then :
elif [ -n "$KR_ARG_CANARY" ] && [ -n "$KR_ARG_ADDRESS" ]; then
  if [ -z "$KR_CONF" ]; then
    kr_report_canary unproven "could not be tried: no request with an admin kubeconfig succeeded"
  else kr_prove "$KR_ARG_CANARY"; fi
fi
