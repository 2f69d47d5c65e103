# shellcheck shell=sh
# Sends requests that only read from the network namespaces of this node's pods. Only programs of the node run: an image
# may have no tools, but bash has sockets.
# Each line of KR_ARG_REQUESTS is NUMBER TURN UID TEST DESTINATION WORD. WORD is a port, or the name to resolve.
# For dns, DESTINATION lists the servers of a new pod with commas, or is "-" for none, or "own" if the pod is new.
# The requests of turn 1 are sent once, and a Service KR_OFTEN times, so that a single dead endpoint shows. Only if
# one fails are all requests sent, with more patience.
# Prints: asked NUMBER PID DESTINATION WORD WHOSE OUTCOME [ERROR]
# Requires: requests
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node
KR_OFTEN=6

# The time for an answer begins with the request: an overloaded node takes seconds to start nsenter and bash.
# The timer ends when the asking process closes its pipe. It leaves a process alone whose answer waits in the socket.
# shellcheck disable=SC2016 # of bash
KR_TIMER='
  seconds=$1 times=$2; shift 2; exec 3<&-
  start_timer() {
    exec 9> >(read -rt "$seconds"; (($? <= 128)) || read -rt 0 -u 3 2>/dev/null || { echo "timed out" >&2; kill $$; })
  }'
# A closed port answers with a reset, and a rule that rejects with ICMP. Both mean "refused", so count the ICMP errors.
# shellcheck disable=SC2016 # of bash
KR_CONNECT='
  errors() {
    n=
    while read -r key six _ _ four _; do
      case $key in Icmp:) n=$n/$four ;; Icmp6InDestUnreachs) n=$n/$six ;; esac
    done <"/proc/self/net/snmp$1"
  }
  case $1 in *:*) family=6 ;; *) family= ;; esac
  errors "$family"; before=$n
  start_timer
  while ((--times)); do true 3<>"/dev/tcp/$1/$2" || exit; done
  if true 3<>"/dev/tcp/$1/$2"; then echo connected; else errors "$family"; [ "$n" != "$before" ] || echo quiet; fi'
# shellcheck disable=SC2016 # of bash
KR_RESOLVE='
  ask() { exec 3<>"/dev/udp/$1/$3" && echo "$2" | base64 -d >&3; }
  while ((--times)); do
    ask "$@" || exit
    read -rn 1 -t "$seconds" -u 3 || { (($? <= 128)) || echo "timed out" >&2; exit 1; }
  done
  ask "$@" && start_timer && exec dd bs=4 count=1 <&3'

# kr_has_own_kernel CGROUP-FILE…: succeed if one of these processes is gVisor or a virtual machine (Kata, KubeVirt).
# That kernel has the pod's address, so a program of the node gets no answer in the pod's namespace.
kr_has_own_kernel() {
  local process
  for process; do
    shift
    set -- "$@" "${process%/cgroup}/cmdline"
  done
  grep -qsaE '^([A-Za-z0-9_./-]*/)?(runsc|qemu-(system|kvm)|cloud-hypervisor|firecracker|virt-launcher)' /dev/null "$@"
}

# kr_pod_process UID: set KR_POD_PID to a process of the pod, with a resolver if possible. Fail if no process of the pod
# has a network of its own.
# Sets KR_POD_CGROUPS to the cgroup files of all its processes.
kr_pod_process() {
  local process
  KR_POD_PID=
  # The cgroup driver systemd writes the UID with underscores.
  KR_POD_CGROUPS=$(grep -ls "pod${1%%-*}[-_].*[-_]${1##*-}" /proc/[0-9]*/cgroup)
  # shellcheck disable=SC2086 # a list of paths
  ! kr_has_own_kernel $KR_POD_CGROUPS || return 1
  for process in $KR_POD_CGROUPS; do
    process=${process%/cgroup}
    # shellcheck disable=SC3013 # dash, bash and busybox have -ef
    if [ ! -e "$process/ns/net" ] || [ "$process/ns/net" -ef /proc/self/ns/net ]; then continue; fi
    KR_POD_PID=${process##*/} KR_RESOLVER=$process/root/etc/resolv.conf
    if [ -f "$KR_RESOLVER" ] && [ ! -L "$KR_RESOLVER" ]; then break; fi
    KR_RESOLVER=/dev/null
  done
  [ -n "$KR_POD_PID" ]
}

# kr_in_pod BASH WORD…: the text can call start_timer, to end after KR_TURN seconds. It asks KR_TIMES times.
kr_in_pod() {
  local text
  text=$1
  shift
  kr_limit 20 nsenter -t "$KR_POD_PID" -n bash -c "$KR_TIMER$NL$text" bash $((KR_TURN * KR_FACTOR)) \
    "${KR_TIMES:-1}" "$@"
}

# kr_dns_query NAME: print a query for the name's A record (RFC 1035) in base64. It must leave in one datagram, but
# uutils writes what follows the last newline separately. So it ends with a newline, as padding (RFC 7830).
kr_dns_query() {
  local label
  {
    printf 'kr\001\000\000\001\000\000\000\000\000\001'
    IFS=.
    for label in $1; do printf "\\$((${#label} / 8))$((${#label} % 8))%s" "$label"; done
    printf '\000\000\001\000\001\000\000\051\004\320\000\000\000\000\000\005\000\014\000\001\012'
  } | base64
}

# kr_once TEST DESTINATION WORD [WHOSE [PORT-OF-DNS]]: ask once, and set KR_OUTCOME. DNS needs no record: the name
# may have only IPv6.
# Sets KR_RAW_ANSWER to the output of the attempt.
kr_once() {
  case $1 in
    dns) KR_RAW_ANSWER=$({ kr_in_pod "$KR_RESOLVE" "$2" "$(kr_dns_query "$3")" "${5:-53}" | od -An -tx1; } 2>&1) ;;
    *) KR_RAW_ANSWER=$(kr_in_pod "$KR_CONNECT" "$2" "$3" 2>&1) ;;
  esac
  case $1:$KR_RAW_ANSWER in
    *nsenter:*) KR_OUTCOME=unknown ;;
    *connected | pod_to_pod:*refused*quiet | *' 6b 72 8'?' '?0*) KR_OUTCOME=answered ;;
    *' 6b 72 8'?' '?2*) KR_OUTCOME='error SERVFAIL' ;;
    *' 6b 72 8'?' '?3*) KR_OUTCOME='error NXDOMAIN' ;;
    *' 6b 72 8'?' '?5*) KR_OUTCOME='error REFUSED' ;;
    *refused*) KR_OUTCOME='refused connection refused' ;;
    *nreachable* | *'o route to host'*) KR_OUTCOME='unreachable no route to host' ;;
    *'not permitted'* | *'ermission denied'*) KR_OUTCOME='unreachable not permitted' ;;
    *'timed out'*) KR_OUTCOME='timeout no answer' ;;
    *) KR_OUTCOME=unknown ;;
  esac
}

# kr_test_request TEST DESTINATION WORD WHOSE: ask, twice in the second turn, and print the outcome.
kr_test_request() {
  local earlier
  case $KR_TURN:$1 in 1:service | 1:dns) KR_TIMES=$KR_OFTEN ;; esac
  kr_once "$@"
  if [ "$KR_TURN" = 2 ] && [ "$KR_OUTCOME" != answered ]; then
    earlier=$KR_OUTCOME
    # The ICMP errors of the other requests have arrived after this pause.
    case $1:$KR_OUTCOME in pod_to_pod:refused*) kr_between_polls ;; esac
    kr_once "$@"
    # The kernel limits the rate of ICMP errors.
    case $KR_OUTCOME in timeout*) KR_OUTCOME=$earlier ;; esac
  fi
  echo "asked $KR_REQUEST_NUMBER $KR_POD_PID $2 $3 $4 $KR_OUTCOME"
}

# kr_names SERVERS NAME: ask the pod's own servers if the kubelet gave it those of the cluster, then the other SERVERS.
kr_names() {
  local own server rest
  # The pod can write this file, so only addresses and a domain are taken from it.
  # shellcheck disable=SC2016 # fields of awk
  own=$(kr_limit 2 awk -v new="$1" -v name="$2" '
    NR > 50 { exit }
    $1 == "nameserver" && $2 ~ /^([0-9.]+|[0-9a-f]*:[0-9a-f:.]+)$/ && n++ < 3 { servers = servers " " $2 }
    $1 == "search" && $3 ~ /^svc\.[A-Za-z0-9.-]+$/ { name = "kubernetes.default." $3; new = "own" }
    END { if (new == "own") print name servers " " }' "$KR_RESOLVER")
  for server in ${own#* }; do kr_test_request dns "$server" "${own%% *}" own & done
  rest=$1,
  while [ -n "$rest" ]; do
    server=${rest%%,*} rest=${rest#*,}
    case $server/$own in
      -/* | own/* | *"/$2"*" $server "*) ;;
      *) kr_test_request dns "$server" "$2" new & ;;
    esac
  done
}

# kr_turn TURN: send the requests up to this turn at once. Each attempt waits TURN seconds for its answer.
# Sets KR_REQUEST_NUMBER for each.
kr_turn() {
  local last due uid kind destination word
  KR_TURN=$1 last=
  printf '%s\n' "$KR_ARG_REQUESTS" | {
    while read -r KR_REQUEST_NUMBER due uid kind destination word; do
      [ "$due" -le "$KR_TURN" ] || continue
      [ "$uid" = "$last" ] || kr_pod_process "$uid"
      last=$uid
      case $KR_POD_PID:$kind in
        :*) echo unknown ;;
        *:dns) kr_names "$destination" "$word" ;;
        *) kr_test_request "$kind" "$destination" "$word" - & ;;
      esac
    done
    wait
  }
}

for kr_tool in nsenter bash dd od timeout; do
  kr_have "$kr_tool" || kr_refuse no_tool "there is no $kr_tool on this node to test the network of a pod with"
done
KR_ANSWERS=${KR_ARG_REQUESTS:+$(kr_turn 1)}
if [ -n "$KR_ARG_REQUESTS" ] && printf '%s\n' "$KR_ANSWERS" | grep -qv ' answered$'; then
  KR_ANSWERS=$KR_ANSWERS$NL$(kr_turn 2)
  kr_value forward_policy "$(kr_limit 10 iptables -w -S FORWARD 2>/dev/null | sed -n 's/^-P FORWARD //p')"
fi
printf '%s\n' "$KR_ANSWERS"
