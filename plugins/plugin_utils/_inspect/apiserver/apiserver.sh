# shellcheck shell=sh
# Section apiserver: how it was configured to run, what it answers on this node, its last log lines.
kr_section_apiserver() {
  date "+val${TAB}now$TAB%s"
  kr_since kubelet
  kr_val kubelet_started "$KR_SINCE"
  kr_since kube-apiserver
  kr_val started "$KR_SINCE"
  kr_apiserver_config
  kr_log_tail kube-apiserver "$APISERVER_UNIT"
  kr_val port "$KR_ARG_PORT"
  kr_val address "$KR_ARG_ADDRESS"
  kr_listening=no
  ! kr_own_listens || kr_listening=yes
  kr_val at "$KR_ARG_AT"
  kr_val listening "$kr_listening"
  [ "$kr_listening" = yes ] || { kr_apiserver_ending; return 0; }
  if ! kr_have curl; then kr_val tool none; return 0; fi
  kr_val tool curl
  # livez only shows whether the kubelet's probe is let in: a silent etcd is waited for once, by readyz.
  # shellcheck disable=SC2016 # said when asked
  kr_try 'kr_health "$KR_ARG_CA" 3 "$KR_ARG_CERT" "$KR_ARG_KEY" "$KR_URL/livez?exclude=etcd" "$KR_URL/readyz?verbose"'
  # shellcheck disable=SC2153 # of api.sh
  kr_answer=$KR_SAID
  # Without etcd it lets requests wait.
  case $KR_SAID in *'curl: (28)'* | *'[-]etcd'*) KR_SILENT=yes ;; esac
  case $kr_answer in @anonymous=no*) kr_val anonymous no; kr_probe_events ;; esac
  kr_text health "$kr_answer"
  # It opens its port before it connects to etcd, so one that exits for lack of etcd listens half of the time.
  case $kr_answer in *@code=[1-5]*) ;; *) kr_apiserver_ending ;; esac
}

kr_apiserver_ending() {
  kr_ending words kube-apiserver "$APISERVER_UNIT" "$APISERVER_TEXT" ${APISERVER_MANIFEST:+"$APISERVER_MANIFEST"}
}

# kr_probe_events: report the events about failed probes of API servers. The kubelet may log nothing about them in its
# journal for hours.
kr_probe_events() {
  kr_conf=$KR_ADMIN_CONF
  [ -s "$kr_conf" ] || return 0
  kr_out probe_events kr_probe_lines
}

kr_probe_lines() {
  kr_lists_within 3 kr_list "$kr_conf" 3 \
    "/api/v1/namespaces/kube-system/events?includeObject=Object&fieldSelector=reason%3DUnhealthy" |
    tr '{' '\n' | awk '
      /"kind":"Pod"/ { pod = $0; sub(/.*"name":"/, "", pod); sub(/".*/, "", pod) }
      /"reason":"Unhealthy"/ || /"message":"[A-Z][a-z]* probe failed/ {
        said = $0; gsub(/\\["\\]/, "", said) # an escaped quote does not end the message
        if (!match(said, /"message":"[^"]*"/)) next
        said = substr(said, RSTART + 11, RLENGTH - 12)
        if (pod ~ /^kube-apiserver-/ && !(pod said in told)) { told[pod said]; print pod ": " said }
      }' | tail -n 6
}

# kr_open_ports: report the ports that have a listener, other than the secure port.
kr_open_ports() { for kr_n in $KR_PORTS; do [ "${kr_n%=*}" = "$KR_ARG_PORT" ] || kr_val open_port "${kr_n%=*}"; done; }

# kr_apiserver_config: report the manifest (also one that a run moved away) or unit, and the settings in the flags.
kr_apiserver_config() {
  kr_api_flags=$APISERVER_TEXT
  kr_m=$APISERVER_MANIFEST
  if [ -n "$kr_m" ]; then kr_val manifest "$kr_m"; kr_pod "$kr_m"
  elif [ -n "$APISERVER_UNIT" ]; then kr_val unit "$APISERVER_UNIT"; kr_unit_flags "$APISERVER_UNIT" "$kr_api_flags"
  else kr_val expected "$KR_MANIFESTS/kube-apiserver.yaml"; fi
  case $kr_m in "$KR_HELD"/*) kr_val held "$kr_m" ;; esac
  kr_own_api
  kr_val tls_file "$KR_ARG_TLS"
  kr_val client_ca "$KR_ARG_CA"
  [ ! -f "$kr_m" ] || kr_open_ports
  kr_pick "$kr_api_flags" etcd-servers
  kr_val etcd_servers "$KR_PICK"
  kr_pick "$kr_api_flags" authentication-config
  kr_path=$KR_PICK
  if [ -n "$kr_path" ]; then
    kr_val authn_path "$kr_path"
    [ -z "$kr_m" ] || kr_path=$(kr_mounted "$kr_m" "$kr_path")
    kr_val authn_file "$kr_path"
    [ -z "$kr_path" ] || kr_file "$kr_path" # issuers and rules, no secret
  fi
  kr_encryption
}
