# shellcheck shell=sh
# Section controllers: controller-manager and scheduler, and what this node's own apiserver reports: leases, nodes and
# what kubelets ask to be signed.
kr_section_controllers() {
  date "+val${TAB}now$TAB%s"
  kr_since kubelet
  kr_val kubelet_started "$KR_SINCE"
  kr_controller kube-controller-manager 10257 "$KCM_TEXT" "$KCM_MANIFEST" "$KCM_UNIT"
  kr_controller kube-scheduler 10259 "$SCHEDULER_TEXT" "$SCHEDULER_MANIFEST" "$SCHEDULER_UNIT"
  kr_heartbeats
}

# kr_controller NAME PORT TEXT MANIFEST UNIT
kr_controller() {
  kr_m=$4
  [ -n "$3$kr_m" ] || return 0
  kr_val controller "$1"
  [ -z "$5" ] || kr_val "$1.unit" "$5"
  if [ -n "$kr_m" ]; then kr_val "$1.manifest" "$kr_m"; kr_stat "$kr_m"; fi
  case $kr_m in "$KR_HELD"/*) kr_val "$1.held" "$kr_m" ;; esac
  kr_pick "$3" kubeconfig "$KR_CONF_DIR/${1#kube-}.conf"
  kr_val "$1.kubeconfig" "$KR_PICK"
  kr_stat "$KR_PICK"
  kr_since "$1"
  kr_val "$1.started" "$KR_SINCE"
  kr_elects "$3"
  kr_val "$1.elects" "$KR_PICK"
  kr_log_tail "$1" "$5"
  [ -n "$5" ] || kr_run_before "$1"
  kr_pick "$3" secure-port "$2"
  if kr_listens "$KR_PICK"; then kr_val "$1.listening" yes; else kr_val "$1.listening" no; fi
}

# kr_run_before COMPONENT: if it began in the last two hours, and not only once, the first line of the run before, and
# how that lost the election. A log that was rotated does not tell when its run began.
kr_run_before() {
  kr_n=${KR_LOG##*/} kr_n=${kr_n%.log}
  case $kr_n:$KR_SINCE in [012]:* | :* | *: | *[!0-9:]*) return 0 ;; esac
  kr_is_new 7200 || return 0
  kr_before=${KR_LOG%/*}/$((kr_n - 1)).log
  kr_stat "$kr_before" data
  set -- "$1" "${kr_link:-$kr_before}".*
  [ "$KR_STATE" != ok ] || [ -e "$2" ] || kr_out "$1.before" kr_lost_election "$kr_before"
}

kr_lost_election() {
  IFS= read -r kr_l <"$1"
  printf '%s\n' "$kr_l"
  grep -aim 1 'leaderelection lost' "$1"
}

# kr_elects TEXT: its leader election setting, into KR_PICK: by its flag, else by the
# file that a scheduler is configured with.
kr_elects() {
  kr_pick "$1" leader-elect
  [ -z "$KR_PICK" ] || return 0
  kr_pick "$1" config
  [ ! -f "$KR_PICK" ] || KR_PICK=$(kr_limit 2 sed -n 's/^ *leaderElect: *//p' "$KR_PICK" 2>/dev/null)
}

# kr_heartbeats: leases, nodes and requests, read with the first admin kubeconfig that this node's own apiserver
# accepts. If another node reads what concerns the whole cluster (KR_SET_CLUSTER), of the nodes only its own.
kr_heartbeats() {
  kr_own_api
  if ! kr_have curl; then kr_val api "no_tool"; return 0; fi
  if ! kr_own_listens; then kr_val api not_listening; return 0; fi
  kr_val api asking
  [ -z "$KR_SILENT" ] || return 0
  KR_SAID=
  kr_own_node
  for kr_c in "$KR_CONF_DIR/admin.conf" "$KR_CONF_DIR/super-admin.conf"; do
    [ -s "$kr_c" ] || continue
    [ "$kr_c" = "${KR_USER_OF:-}" ] || kr_user "$kr_c"
    # shellcheck disable=SC2016 # said when asked
    kr_try 'kr_objects "$kr_c"'
    kr_val credential "$kr_c"
    case $KR_SAID in *@code=40[13]*) continue ;; *) break ;; esac
  done
  [ -n "$KR_SAID" ] || { kr_val api no_credential; return 0; }
  kr_val api asked
  [ "${KR_NSS:-no}" = no ] || kr_val nss yes
  [ -z "${KR_SET_CLUSTER:-}" ] || kr_val scope own
  printf '%s\n' "$KR_SAID" | awk -v edge="$KR_EDGE" "$KR_OBJECTS"
  case $KR_SAID in *"[\"$KR_OWN_NODE\",\"NotReady"*) kr_out api_errors kr_kubelet_api_errors ;; esac
  kr_servers
  [ -z "${KR_SET_CLUSTER:-}" ] || return 0
  case $KR_SAID in
    *'","NotReady'* | *'","Unknown'*)
      kr_table=$(kr_nodes "$kr_c" "$KR_ARG_CA" 3 "$KR_URL")
      kr_out conditions kr_conditions "$kr_c" "$KR_ARG_CA" 3 "$KR_URL" "$kr_table"
      [ -z "$kr_names" ] || kr_out hanging kr_hanging "$kr_c" ;;
  esac
  # Before 1.19 there is only the beta.
  case $KR_SAID in *@code=404) kr_out requests kr_requests "$kr_c" "$KR_ARG_CA" 2 "$KR_URL" ;; esac
}

# kr_own_node: into KR_OWN_NODE the name that the kubelet most likely registers with; "-" if it is not a valid one.
kr_own_node() {
  read -r kr_host_name </proc/sys/kernel/hostname
  kr_pick "$KUBELET_TEXT" hostname-override "$kr_host_name"
  case $KR_PICK in '' | *[!a-z0-9.-]*) KR_OWN_NODE=- ;; *) KR_OWN_NODE=$KR_PICK ;; esac
  kr_val pods_of "$KR_OWN_NODE"
}

# kr_servers: whether this node can connect to the API server that kube-proxy is set to use, and to kubelets.
kr_servers() {
  kr_tos=$(printf '%s\n' "$KR_SAID" | awk "$KR_SERVERS")
  kr_name=${kr_tos%%"$NL"*}
  kr_tos=${kr_tos#"$kr_name"}
  [ -z "$kr_name" ] || kr_proxy_server
  [ -z "${KR_SET_CLUSTER:-}" ] || return 0
  # If the API server goes through a tunnel or to other addresses, what this node reaches says nothing. Unless it is
  # configured otherwise, it uses names first.
  kr_pick "$APISERVER_TEXT" egress-selector-config-file
  [ -z "$KR_PICK" ] || return 0
  kr_pick "$APISERVER_TEXT" kubelet-preferred-address-types
  case $KR_PICK in InternalIP*) ;; *) return 0 ;; esac
  # shellcheck disable=SC2086 # a list
  kr_kubelets $kr_tos
}

# Of the answers to kr_objects the server in kube-proxy's kubeconfig, and the addresses of 50 nodes that are Ready,
# spread over all.
# shellcheck disable=SC2016 # fields of awk
KR_SERVERS='
  BEGIN { answer = 1 }
  /^@code=/ { answer++; next }
  answer == 3 {
    n = split($0, part, /"cells":\["/)
    for (i = 2; i <= n; i++) {
      if (split(part[i], cell, "\",\"") > 6 && cell[2] ~ /^Ready/ && cell[6] ~ /^[0-9a-fA-F.:]+$/) at[++known] = cell[6]
    }
  }
  match($0, /server: https:\/\/[A-Za-z0-9.:-]+/) { server = substr($0, RSTART + 16, RLENGTH - 16) }
  END {
    print server
    for (i = 1; i <= known; i += (known > 50 ? known / 50 : 1)) print at[int(i)]
  }'

# kr_proxy_server: which API server (kr_name) kube-proxy is set to use. Its kubeconfig is in a ConfigMap, where no
# renewal and no change of addresses finds it.
kr_proxy_server() {
  case $kr_name in *:*) kr_port=${kr_name##*:} ;; *) kr_port=443 ;; esac
  kr_name=${kr_name%:*}
  kr_val proxy_server "$kr_name:$kr_port"
  case $kr_name in *[!0-9.]*) kr_resolved ;; *) kr_at=$kr_name ;; esac
  # A name of DNS may have several addresses, of which kube-proxy takes the one that answers.
  case $kr_at in '' | dns*) ;; *) kr_unreached "${kr_at##* }" "$kr_port" ;; esac
}

# kr_objects KUBECONFIG: in one connection the leases of nodes and of controllers, the nodes, how many pods of each
# workload in kube-system are ready, its pods on this node (KR_OWN_NODE), kube-proxy's ConfigMap, and what kubelets ask
# to be signed. All as tables, for that form leaves out what nobody reads of a node; of the leases and of what is to be
# signed the objects are in them.
kr_objects() {
  kr_leases=apis/coordination.k8s.io/v1/namespaces kr_works=apis/apps/v1/namespaces/kube-system
  kr_asks="$KR_URL/apis/certificates.k8s.io/v1/certificatesigningrequests?pretty=0&includeObject=Object"
  kr_asks="$kr_asks&fieldSelector=spec.signerName%3Dkubernetes.io%2Fkubelet-serving" kr_only=
  [ -z "${KR_SET_CLUSTER:-}" ] || kr_asks='' kr_only="&fieldSelector=metadata.name%3D$KR_OWN_NODE"
  kr_here="resourceVersion=0&fieldSelector=spec.nodeName%3D$KR_OWN_NODE"
  kr_as "$1" "$KR_ARG_CA" 3 "$KR_URL/$kr_leases/kube-node-lease/leases?pretty=0&includeObject=Object$kr_only" \
    "$KR_URL/$kr_leases/kube-system/leases?pretty=0&includeObject=Object" \
    "$KR_URL/api/v1/nodes?pretty=0&includeObject=None$kr_only" \
    "$KR_URL/$kr_works/deployments?pretty=0&includeObject=None" \
    "$KR_URL/$kr_works/daemonsets?pretty=0&includeObject=None" \
    "$KR_URL/api/v1/namespaces/kube-system/pods?pretty=0&includeObject=None&$kr_here" \
    "$KR_URL/api/v1/namespaces/kube-system/configmaps/kube-proxy?pretty=0&includeObject=Object" \
    ${kr_asks:+"$kr_asks"} -H 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io,application/json'
}

# What is kept of these answers, in the lines that kr_lease_lines, kr_node_lines and kr_request_lines make of theirs;
# behind a node its version.
# shellcheck disable=SC2016 # fields of awk
KR_OBJECTS='
  function word(text, key) {
    if (!match(text, "\"" key "\":\"[^\"]*\"")) return ""
    return substr(text, RSTART + length(key) + 4, RLENGTH - length(key) - 5)
  }
  function said(text) { return text == "" ? "-" : text }
  function begin(name) { printf "%s out %s\n", edge, name }
  function finish() { printf "\n%s rc 0\n", edge }
  # For leader election leases also the acquire time, the number of transitions, and the creation time.
  function leases(   part, n, i, space, name, since, more) {
    n = split($0, part, "{")
    for (i = 1; i <= n; i++) {
      if (part[i] ~ /^"name":"/) {
        space = said(word(part[i], "namespace")); name = said(word(part[i], "name"))
        since = said(word(part[i], "creationTimestamp"))
      } else if (part[i] ~ /^"(holderIdentity|leaseDurationSeconds|acquireTime|renewTime)"/) {
        more = ""
        if (match(part[i], /"leaseTransitions":[0-9]+/)) {
          more = substr(part[i], RSTART + 19, RLENGTH - 19) " " since
          more = " " said(word(part[i], "acquireTime")) " " more
        }
        print space, name, said(word(part[i], "holderIdentity")), said(word(part[i], "renewTime")) more
      }
    }
  }
  function nodes(   part, n, i, cell, line, place) {
    n = split($0, part, "{")
    for (i = 1; i <= n; i++) if (part[i] ~ /^"cells":\["/ && split(substr(part[i], 11), cell, "\",\"") > 2) {
      line = cell[1] " " cell[2] " " cell[3]
      for (place = 6; place <= 7; place++) if (cell[place] ~ /^[0-9a-fA-F.:]+$/) line = line " " cell[place]
      print line, cell[5]
    }
  }
  # The three newest per requester: requests are kept for a day.
  function requests(   part, n, i, who, at, k, j, kept, when) {
    gsub(/"metadata":[{]"name":"/, "\n{&")
    n = split($0, part, "\n")
    for (i = 2; i <= n; i++) if (part[i] ~ /"status":[{][}]/ && length(part[i]) <= 32768) {
      who = word(part[i], "username"); at = word(part[i], "creationTimestamp")
      for (k = 1; k <= 3; k++) if (!((who, k) in kept) || at > when[who, k]) break
      if (k > 3) continue
      for (j = 3; j > k; j--) if ((who, j - 1) in kept) {
        kept[who, j] = kept[who, j - 1]; when[who, j] = when[who, j - 1]
      }
      kept[who, k] = part[i]; when[who, k] = at
    }
    for (i in kept) print kept[i]
  }
  # KIND NAME READY WANTED
  function workloads(   part, n, i, cell, of) {
    n = split($0, part, "{")
    for (i = 1; i <= n; i++) if (part[i] ~ /^"cells":\["/) {
      gsub(/"/, "", part[i]); split(substr(part[i], 8), cell, ",")
      if (answer == 5) print "DaemonSet", cell[1], cell[4], cell[2]
      else if (split(cell[2], of, "/") == 2) print "Deployment", cell[1], of[1], of[2]
    }
  }
  # NAME STATUS
  function pods(   part, n, i, cell) {
    n = split($0, part, /"cells":\["/)
    for (i = 2; i <= n; i++) if (split(part[i], cell, "\"") > 4) print cell[1], cell[5]
  }
  BEGIN { begin("leases"); answer = 1 }
  answer == 8 && !asked++ { finish(); begin("requests"); print "@version=v1" }
  /system:anonymous/ { print "@anonymous" }
  /^curl: / { print; next }
  /^@code=/ {
    if (answer != 7) print
    answer++
    if (answer == 3) { finish(); begin("nodes") }
    if (answer == 4) { finish(); begin("workloads") }
    if (answer == 6) { finish(); begin("pods") }
    next
  }
  answer <= 2 { leases() }
  answer == 3 { nodes() }
  answer == 4 || answer == 5 { workloads() }
  answer == 6 { pods() }
  answer == 8 { requests() }
  END { finish() }'

# kr_conditions KUBECONFIG CA SECONDS https://ADDRESS:PORT TABLE: of the first twenty of the table that do not say
# Ready, what their condition Ready says: "@ready", NAME, STATUS, REASON, SINCE, MESSAGE, tabs between.
kr_conditions() {
  kr_asked=$1 kr_asked_ca=$2 kr_asked_max=$3 kr_api=$4
  kr_names=$(printf '%s\n' "$5" | awk '
    !/^@|^curl: / && NF >= 2 && $2 !~ /^Ready(,|$)/ && $1 ~ /^[a-z0-9.-]+$/ { print $1 }' | head -n 20)
  [ -n "$kr_names" ] || return 0
  set --
  for kr_n in $kr_names; do set -- "$@" "$kr_api/api/v1/nodes/$kr_n?pretty=0"; done
  kr_as "$kr_asked" "$kr_asked_ca" "$kr_asked_max" "$@" | kr_ready_lines
}

# kr_ready_lines: of Nodes on stdin, of each its condition Ready.
kr_ready_lines() {
  tr '{' '\n' | awk '
    function word(key) {
      if (!match($0, "\"" key "\":\"([^\"\\\\]|\\\\.)*\"")) return "-"
      return substr($0, RSTART + length(key) + 4, RLENGTH - length(key) - 5)
    }
    /^"kind":"Node"/ { name = "" }
    name == "" && /^"name":"/ { name = word("name") }
    name != "" && /^"type":"Ready"/ {
      said = word("message"); gsub(/\\./, " ", said)
      printf "@ready\t%s\t%s\t%s\t%s\t%s\n", name, word("status"), word("reason"), word("lastTransitionTime"),
        substr(said, 1, 400)
    }'
}

# kr_hanging KUBECONFIG: what the cluster still has on the nodes in kr_names: "pod" (and "terminating"), NODE,
# NAMESPACE/NAME; and of all nodes "volume", NODE, PERSISTENT-VOLUME. From the cache of the API server.
kr_hanging() {
  set -- "$1" "$KR_URL/apis/storage.k8s.io/v1/volumeattachments?pretty=0&resourceVersion=0&includeObject=None"
  for kr_n in $kr_names; do
    set -- "$@" "$KR_URL/api/v1/pods?pretty=0&resourceVersion=0&fieldSelector=spec.nodeName%3D$kr_n"
  done
  kr_hanging_on=$1
  shift
  kr_as "$kr_hanging_on" "$KR_ARG_CA" 2 "$@" -H 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io' |
    kr_hanging_lines
}

# kr_hanging_lines: of such tables on stdin; code and error lines of kr_get pass.
kr_hanging_lines() {
  tr '{' '\n' | awk '
    function word(key) {
      if (!match($0, "\"" key "\":\"[^\"]*\"")) return "-"
      return substr($0, RSTART + length(key) + 4, RLENGTH - length(key) - 5)
    }
    /^@code=|^curl: / { print; next }
    /^"cells":\["/ {
      gsub(/"/, ""); split(substr($0, 8), cell, ",")
      if (cell[5] ~ /^(true|false)$/) print "volume", cell[4], cell[3]
      node = cell[7]; status = cell[3]
    }
    about && /^"name":"/ {
      print "pod", node, word("namespace") "/" word("name")
      if (status == "Terminating") print "terminating", node, word("namespace") "/" word("name")
    }
    { about = /"metadata":$/ }'
}
