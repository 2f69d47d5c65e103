# shellcheck shell=sh
# Section clients of the follow-up read: read what the client of each connection in KR_SET_CONNECTIONS (see traces.py)
# meets outside the kernel. Needs changes.sh and balancers.sh.

# kr_client_file FORM PATH: report a file of KR_COMPONENT, if it exists.
kr_client_file() {
  [ -f "$2" ] || return 0
  kr_val config "$KR_COMPONENT $1 $2"
  kr_config_text "$1" "$2"
}

# kr_proxy_file FORM PATH: report a file only if it sets a proxy or DNS. /etc/environment, for one, may hold anything.
kr_proxy_file() { ! grep -qsiE '_proxy|cluster-d' "$2" || kr_client_file "$1" "$2"; }

# kr_client_unit UNIT: report the files that make a unit's environment. A later file overrides an earlier one.
kr_client_unit() {
  local conf unit_list
  for conf in /etc/systemd/system.conf /usr/lib/systemd/system.conf.d/*.conf /run/systemd/system.conf.d/*.conf \
    /etc/systemd/system.conf.d/*.conf /etc/systemd/system/service.d/*.conf; do
    kr_proxy_file unit "$conf"
  done
  unit_list=$(kr_unit_files "$1")
  kr_each_line "$unit_list" kr_proxy_file unit
  # shellcheck disable=SC2086 # a list of paths
  kr_each_line "$(IFS=$NL; set -f; sed -n 's/^EnvironmentFile=-\{0,1\}//p' /dev/null $unit_list)" kr_proxy_file env
}

# kr_proxy_variables <ENVIRON: print the variables by which Go chooses the proxy for TLS, without any login.
# guard:            kr_proxy_variables <FILE
# leaves the node:  HTTPS_PROXY=http://proxy:3128
# stays:            https_proxy=me:hunter2@proxy:3128
# stays:            HTTPS_PROXY=http://me:a@b/hunter2@proxy:3128
# stays:            PASSWORD=hunter2
kr_proxy_variables() {
  tr '\000' '\n' | awk "$KR_RULES"'
    match($0, /^(HTTPS_PROXY|https_proxy|NO_PROXY|no_proxy)=/) {
      variable = substr($0, 1, RLENGTH - 1)
      print variable "=" safe_variable(variable, substr($0, length(variable) + 2))
    }'
}

# kr_client COMPONENT: report its files and its environment, once.
kr_client() {
  local pid said
  case $KR_CLIENTS in *" $1 "*) return ;; esac
  KR_CLIENTS="$KR_CLIENTS$1 " KR_COMPONENT=$1
  case $1 in
    kubelet) set -- '' kubelet ;;
    etcd) set -- "$ETCD_MANIFEST" "$ETCD_UNIT" ;;
    kube-apiserver) set -- "$APISERVER_MANIFEST" "$APISERVER_UNIT" ;;
    kube-controller-manager) set -- "$KCM_MANIFEST" "$KCM_UNIT" ;;
    kube-scheduler) set -- "$SCHEDULER_MANIFEST" "$SCHEDULER_UNIT" ;;
    pod) kr_pod_resolvers; return ;;
  esac
  if [ -n "$1" ]; then kr_client_file manifest "$1"; elif [ -n "$2" ]; then kr_client_unit "$2"; fi
  pid=$(kr_own_process "$KR_COMPONENT") && said=$(kr_proxy_variables <"/proc/$pid/environ") || return 0
  kr_text "environment.$KR_COMPONENT" "$said"
}

# kr_pod_resolvers: report the files that give new pods their resolver, and the resolver of each running pod that
# searches the cluster's names, as "NAMESPACE/NAME SERVER DOMAIN".
kr_pod_resolvers() {
  local conf pod
  kr_client_file kubelet "$KUBELET_CONFIG"
  kr_pick "$KUBELET_TEXT" config-dir
  [ -z "$KR_PICK" ] || for conf in "$KR_PICK"/*.conf; do kr_client_file kubelet "$conf"; done
  kr_client_unit kubelet
  # A container could replace its own file by a pipe or a link, so only regular files are read.
  { printf '%s\n' /var/log/containers/*.log; grep -s kubepods /dev/null /proc/[0-9]*/cgroup; } | awk '
    /^\/var\/log/ { split(substr($0, 21), name, "_"); pod[substr($0, length($0) - 67, 64)] = name[2] "/" name[1]; next }
    { split($0, path, "/"); sub(/\.scope.*/, ""); own = pod[substr($0, length($0) - 63)] }
    own != "" && !/conmon/ && !seen[own]++ { print "/proc/" path[3] "/root/etc/resolv.conf", own }' |
    while read -r conf pod; do
      [ ! -f "$conf" ] || [ -L "$conf" ] || kr_pod_resolver "$pod" <"$conf"
    done
}

# kr_pod_resolver POD <RESOLV.CONF
kr_pod_resolver() {
  local server domain word first
  server='' domain=''
  while read -r word first _; do
    case $word:$first in
      nameserver:*) server=${server:-$first} ;;
      "search:${1%/*}.svc."*) domain=${first#*.svc.} ;;
    esac
  done
  [ -z "$server" ] || [ -z "$domain" ] || kr_val pod "$1 $server $domain"
}

# kr_client_name NAME: report how the node resolves the name, once.
kr_client_name() {
  case $KR_NAMES in *" $1 "*) return ;; esac
  KR_NAMES="$KR_NAMES$1 "
  kr_resolved "$1"
  [ -z "$KR_RESOLVED" ] || kr_val name "$1 $KR_RESOLVED"
}

# kr_excerpted PATH COMMAND…: report a file of KR_COMPONENT as the command prints it, line for line.
kr_excerpted() {
  kr_val config "$KR_COMPONENT other $1"
  kr_stat "$1"
  KR_SUMMED=$KR_SUMMED$NL$1 KR_TIMED=$KR_TIMED$NL$1
  kr_body "$@" "$1"
}

# kr_attempt KEY CA URL [PROXY]: make one request without a credential, and report curl's exit code and its error. The
# proxy may have a password, so curl gets it in a variable, and its error is not reported.
kr_attempt() (
  unset all_proxy ALL_PROXY HTTPS_PROXY no_proxy NO_PROXY
  export https_proxy="${4:-}"
  talk=$(curl -q -gsSv -m $((4 * KR_FACTOR)) --cacert "$2" -o /dev/null "$3" 2>&1)
  ended=$?
  case $talk in *"onnected to "* | *"stablished connection"* | *ALPN*) how=connected ;; *) how=- ;; esac
  case $talk in *"onnection refused"*) [ "$how" != - ] || how=refused ;; esac
  case $talk in *"alert certificate required"* | *"alert bad certificate"*) ended=0 ;; esac # it wants ours
  case ${4:+proxy}:$talk in :*"curl: ("*) talk=${talk##*"curl: ("} ;; *) talk= ;; esac
  talk=${talk%%"$NL"*}
  kr_val "$1" "$ended $how ${talk#*") "}"
)

# kr_attempts INDEX CLIENT HOST PORT: in the background, try the server directly, and through the client's proxy.
kr_attempts() {
  local url ca pid proxy
  kr_have curl || return 0
  kr_setting authentication.x509.clientCAFile client-ca-file "$KR_PKI/ca.crt"
  url=https://$(kr_host "$3"):$4/healthz ca=$KR_PICK
  kr_attempt "direct.$1" "$ca" "$url" &
  pid=$(kr_own_process "$2") || return 0
  proxy=$(tr '\000' '\n' <"/proc/$pid/environ" | grep -E '^(HTTPS_PROXY|https_proxy)=.' | kr_sort | head -n 1)
  [ -z "$proxy" ] || kr_attempt "proxied.$1" "$ca" "$url" "${proxy#*=}" &
}

# kr_calico_session INDEX END ADDRESS PORT: have BGP or Typha tried, unless the node has such a session. BIRD would take
# a second connection of its peer for a restart.
kr_calico_session() {
  local said
  [ -d /run/calico ] || return 0
  KR_HAS_COMPONENT=yes
  case $2:$4 in
    from:179) said=$(kr_limit 5 ip route show proto 12 via "$3") && [ -z "$said" ] || return 0 ;;
    from:*) case $KR_FAR in *:1561' '*) return 0 ;; esac ;;
    *) return 0 ;;
  esac
  KR_ATTEMPTS="$KR_ATTEMPTS$1 calico-node $3 $4$NL"
}

# kr_follow ROW: read what concerns this node of one connection.
kr_follow() {
  local server_at
  set -f
  # shellcheck disable=SC2086 # INDEX END CLIENT PID SOURCE PROTOCOL ADDRESS PORT NAME
  set -- $1
  set +f
  case $3 in balancer | node) return 0 ;; calico-node) kr_calico_session "$1" "$2" "$7" "$8"; return 0 ;; esac
  kr_client "$3"
  [ "$3" != pod ] || return 0
  KR_HAS_COMPONENT=yes server_at=$7
  case $9 in - | *.svc) ;; *) kr_client_name "$9"; server_at=$9 ;; esac
  [ "$2" != from ] || [ "$server_at" = - ] || KR_ATTEMPTS="$KR_ATTEMPTS$1 $3 $server_at $8$NL"
  kr_progress
}

kr_section_clients() {
  local number program host port
  KR_SUMMED='' KR_CLIENTS=' ' KR_NAMES=' ' KR_ATTEMPTS='' KR_HAS_COMPONENT=''
  kr_each_line "${KR_SET_CONNECTIONS:-}" kr_follow
  if [ -n "$KR_HAS_COMPONENT" ]; then
    KR_COMPONENT=hosts
    kr_excerpted /etc/hosts sed 's/#.*/#blanked/; 5000q'
    kr_val nameservers "$(sed -n 's/^nameserver[[:space:]]*//p' /etc/resolv.conf)"
    kr_val ports "$KR_PORTS"
    kr_balancers
  fi
  printf %s "$KR_ATTEMPTS" | {
    while read -r number program host port; do kr_attempts "$number" "$program" "$host" "$port"; done
    wait
  }
  kr_config_stamps
}
