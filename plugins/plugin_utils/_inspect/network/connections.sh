# shellcheck shell=sh
# Test whether this node can connect to others. A server to which a process is already connected is not tried, so a
# healthy node starts no program for the test.

# kr_talks ADDRESS PORT: succeed if a process of this node is known to have a connection there.
kr_talks() {
  local ifs
  case $1 in *[!0-9.]*) return 1 ;; esac
  ifs=$IFS IFS=.
  # shellcheck disable=SC2086 # its four numbers
  set -- $1 "$2"
  IFS=$ifs
  case $KR_FAR in *" $(printf '%02X%02X%02X%02X:%04X' "$4" "$3" "$2" "$1" "$5") "*) ;; *) return 1 ;; esac
}

# kr_server: set KR_SERVER_HOST and KR_SERVER_PORT to the server of the kubeconfig that was just read. Fail if it names
# no server.
kr_server() {
  case $KR_KUBECONFIG_TEXT in *'"server": "'*) ;; *) return 1 ;; esac
  KR_SERVER_HOST=${KR_KUBECONFIG_TEXT#*'"server": "'}
  KR_SERVER_HOST=${KR_SERVER_HOST%%'"'*} KR_SERVER_HOST=${KR_SERVER_HOST#*://} KR_SERVER_HOST=${KR_SERVER_HOST%%/*}
  case $KR_SERVER_HOST in
    *']') KR_SERVER_PORT=443 ;;
    *:*) KR_SERVER_PORT=${KR_SERVER_HOST##*:} KR_SERVER_HOST=${KR_SERVER_HOST%:*} ;;
    *) KR_SERVER_PORT=443 ;;
  esac
  KR_SERVER_HOST=${KR_SERVER_HOST#'['} KR_SERVER_HOST=${KR_SERVER_HOST%']'}
}

# kr_resolved NAME: resolve the name, and set KR_RESOLVED to the source (hosts, dns or timeout) and the address.
kr_resolved() {
  local names name
  while read -r KR_RESOLVED names || [ -n "$KR_RESOLVED" ]; do
    for name in $names; do
      case $KR_RESOLVED:$name in
        '#'* | *:'#'*) break ;;
        "$KR_RESOLVED:$1") KR_RESOLVED="hosts $KR_RESOLVED"; return 0 ;;
      esac
    done
  done </etc/hosts
  KR_RESOLVED=
  kr_have getent || return 0
  # Unlike "hosts", this starts with an address that the node has a route to.
  # By default, the resolver waits longer for its first server than an inspection waits for all.
  # shellcheck disable=SC2031 # only for this lookup
  KR_RESOLVED=$(export RES_OPTIONS='timeout:1 attempts:3'; kr_limit 5 getent ahosts "$1")
  case $? in
    0 | 2) KR_RESOLVED="dns ${KR_RESOLVED%% *}" ;;
    *) KR_RESOLVED="timeout " ;;
  esac
}

# kr_unreached ADDRESS PORT: try to connect, and report how that failed. Send plain HTTP, so that every TLS server
# closes the connection at once. Wait one second: that is long between nodes, and each probe spends it on a dead node.
kr_unreached() {
  local tried
  ! kr_talks "$1" "$2" || return 0
  if ! kr_have curl; then kr_val unreached "$1 $2 untried"; return; fi
  tried=$(kr_limit 3 curl -gsv -m "$KR_FACTOR" --noproxy '*' -o /dev/null "http://$(kr_host "$1"):$2/" 2>&1)
  case $tried in
    *"onnected to "* | *"stablished connection to "*) ;;
    *efused*) kr_val unreached "$1 $2 refused" ;;
    *"o route to host"* | *nreachable*) kr_val unreached "$1 $2 no_route" ;;
    *"imed out"* | *imeout*) kr_val unreached "$1 $2 timeout" ;;
  esac
}

# kr_kubelets ADDRESS…: report the kubelets that cannot be reached; the API server needs them for logs, metrics and
# exec. One curl asks all of them, in plain HTTP, since only the connection counts. The kubelets that curl did not
# reach, or had no time for, are then tried in parallel.
kr_kubelets() {
  local addresses address timings
  [ $# -gt 0 ] || return 0
  kr_val kubelets "$*"
  addresses=$*
  set --
  for address in $addresses; do
    case $address in *:*) address="[$address]" ;; esac
    set -- "$@" -o /dev/null "http://$address:10250/healthz"
  done
  timings=$(kr_limit 3 curl -gs -m "$KR_FACTOR" --noproxy '*' -w '%{url_effective} %{time_connect}\n' "$@" 2>/dev/null)
  (
    for address in $addresses; do
      case $timings in
        *"/$address:10250/healthz 0.000000"* | *"/[$address]:10250/healthz 0.000000"*) ;;
        *"/$address:10250/healthz "* | *"/[$address]:10250/healthz "*) continue ;;
      esac
      kr_unreached "$address" 10250 &
    done
    wait
  )
}
