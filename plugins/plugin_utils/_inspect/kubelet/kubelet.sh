# shellcheck shell=sh
# Section kubelet: unit, configuration, credentials, static pods; a few lines of its journal.

# kr_credential PATH: report the certificates in a file and the public half of its key. The result for the first file is
# reused for the target of its link.
KR_FIRST=
kr_credential() {
  kr_pem "$1"
  # shellcheck disable=SC3013 # a shell without -ef would look at the key again
  if [ "$1" -ef "$KR_FIRST" ] && [ -n "$KR_FIRST_HALF" ]; then printf 'key\t%s\tok\t%s\n' "$1" "$KR_FIRST_HALF"
  else
    KR_HALF=
    kr_key "$1"
    [ -n "$KR_FIRST" ] || KR_FIRST=$1 KR_FIRST_HALF=$KR_HALF
  fi
}

# kr_kubelet_healthz ADDRESS PORT: print the answer of healthz, or "listens" if the port is open and there is neither
# curl nor wget. Bypass any proxy in root's environment.
kr_kubelet_healthz() {
  local url
  url=http://$(kr_host "$1"):$2/healthz
  if kr_have curl; then curl -s -m $((3 * KR_FACTOR)) --noproxy '*' "$url" 2>/dev/null
  elif kr_have wget; then http_proxy='' no_proxy=$1 wget -q -T $((3 * KR_FACTOR)) -O - "$url" 2>/dev/null
  elif kr_listens "$2"; then echo listens; fi
}

# kr_kubelet_settings: report the effective settings that checks need. Flags and drop-ins override the configuration.
kr_kubelet_settings() {
  local option signal
  kr_pick "$KUBELET_TEXT" config-dir
  kr_val config_dir "$KR_PICK"
  for option in failSwapOn:fail-swap-on rotateCertificates:rotate-certificates \
    serverTLSBootstrap:rotate-server-certificates; do
    kr_switched "${option%:*}" "${option#*:}"
    [ -z "$KR_PICK" ] || kr_val setting "${option%:*}=$KR_PICK"
  done
  for option in cpuManagerPolicy:cpu-manager-policy memoryManagerPolicy:memory-manager-policy \
    staticPodPath:pod-manifest-path clusterDNS:cluster-dns clusterDomain:cluster-domain \
    authentication.x509.clientCAFile:client-ca-file; do
    kr_setting "${option%:*}" "${option#*:}"
    [ -z "$KR_PICK" ] || kr_val setting "${option%:*}=$KR_PICK"
  done
  for option in evictionHard:eviction-hard evictionSoft:eviction-soft; do
    for signal in nodefs imagefs; do
      kr_setting "${option%:*}.$signal.available" "${option#*:}"
      [ -z "$KR_PICK" ] || kr_val eviction "${option%:*} $signal $KR_PICK"
    done
  done
}

# kr_kubelet_addresses: report each interface and address of this node, and whether the list is incomplete. Skip the
# hundreds of Service addresses that kube-proxy puts on an interface of its own. Mark a likely virtual IP (keepalived,
# kube-vip) as "floating": one that is secondary, deprecated or on a VRRP interface, or a static /32 beside the own
# address of its interface, or on lo while another interface has an address of the node.
kr_kubelet_addresses() {
  kr_have ip || return 0
  { kr_limit 2 ip -o addr show 2>/dev/null || echo cut; } | awk -v most=400 '
    $1 == "cut" { cut = 1 }
    $2 == "kube-ipvs0" && !ipvs++ { print "val\tipvs\tyes" }
    !/ scope global / || $2 ~ /^(kube-|nodelocaldns)/ { next }
    n == most { cut = 1; next }
    {
      on[++n] = $2; at[n] = $4; sub(/\/.*/, "", at[n])
      if (/ scope global.* (secondary|deprecated) / || $2 ~ /^vrrp/) { moves[n] = 1; next }
      if ($3 != "inet") next
      if ($4 !~ /\/32$/ || / dynamic /) beside[$2] = 1
      else { alone[n] = 1; if (singles[$2]++) moves[n] = 1 }
      if ($2 !~ /^(lo$|cni|cbr|docker|flannel|cali|tunl|vxlan|cilium)/) beside["lo"] = 1
    }
    END {
      for (i = 1; i <= n; i++) {
        floats = moves[i] || alone[i] && on[i] in beside
        print "val\taddress\t" on[i] " " at[i] (floats ? " floating" : "")
      }
      if (cut) print "val\taddresses_cut\tyes"
    }'
}

# kr_kubelet_served_at: report where the kubelet serves, and the addresses that its certificate may contain.
kr_kubelet_served_at() {
  local port address
  kr_setting port port 10250
  kr_integer
  port=$KR_PICK
  kr_setting address address 0.0.0.0
  address=$KR_PICK
  case $address in 0.0.0.0) address=127.0.0.1 ;; ::) address=::1 ;; esac
  kr_val serving_at "$(kr_host "$address"):$port"
  KR_ADDRESSES=$(kr_kubelet_addresses)
  [ -z "$KR_ADDRESSES" ] || printf '%s\n' "$KR_ADDRESSES"
}

# kr_kubelet_serving: report the serving address, key and settings, and a configured certificate outside KUBELET_PKI.
kr_kubelet_serving() {
  kr_kubelet_served_at
  [ ! -e "$KUBELET_PKI/kubelet.crt" ] && [ ! -e "$KUBELET_PKI/kubelet.key" ] || kr_key "$KUBELET_PKI/kubelet.key"
  kr_kubelet_settings
  kr_setting tlsCertFile tls-cert-file
  [ -n "$KR_PICK" ] || return 0
  kr_val serving_path "$KR_PICK"
  case $KR_PICK in "$KUBELET_PKI"/*.pem | "$KUBELET_PKI"/*.crt) ;; *) kr_pem "$KR_PICK" ;; esac
}

# kr_kubelet_endpoint: report how the server of the kubeconfig just read resolves, and whether a running kubelet can
# connect to it. Ask a resolver only for a name that is not in /etc/hosts.
kr_kubelet_endpoint() {
  local is_name address failed
  kr_server || return 0
  case $KR_SERVER_HOST in
    *:*) is_name='' ;;
    *[!0-9.]*) is_name=yes ;;
    *) is_name='' ;;
  esac
  if [ -n "$is_name" ]; then
    kr_resolved "$KR_SERVER_HOST"
    address=$KR_RESOLVED
    [ -z "$address" ] || kr_val endpoint "$KR_SERVER_HOST $address"
  else
    address=$KR_SERVER_HOST
  fi
  address=${address##* }
  [ -n "$KR_KUBELET_PID" ] && [ -n "$address" ] || return 0
  # A trial connection counts, too: the kubelet may use another address of the same name.
  failed=$(kr_unreached "$address" "$KR_SERVER_PORT")
  if [ -z "$failed" ]; then KR_CONNECTED=yes; else printf '%s\n' "$failed"; fi
}

# kr_kubelet_reports: report the API errors of a worker's healthy kubelet. A worker cannot see whether it is Ready, and
# an open connection to the API server may be kube-proxy's.
kr_kubelet_reports() {
  [ "$KR_KUBELET_HEALTH" != ok ] || [ -n "$APISERVER_TEXT" ] || kr_out api_errors kr_kubelet_api_errors
}

# kr_kubelet_credentials: report the kubeconfig and the certificates. Sets KR_KUBELET_LOGIN and KR_KUBELET_CA.
kr_kubelet_credentials() {
  local named named_key file current
  kr_kubeconfig "$KUBELET_KUBECONFIG"
  KR_KUBELET_LOGIN=$KR_KUBECONFIG_TEXT
  kr_kubelet_endpoint
  named=$KR_CRT named_key=$KR_OWN
  if [ -n "$named" ]; then
    kr_credential "$named"
    [ "$named_key" = "$named" ] || kr_key "$named_key"
  elif [ -s "$KUBELET_KUBECONFIG" ]; then
    kr_conf_word "$KUBELET_KUBECONFIG" client-key-data | base64 -d 2>/dev/null | kr_public "$KUBELET_KUBECONFIG"
  fi
  for file in "$KUBELET_PKI"/*.pem "$KUBELET_PKI"/*.crt; do
    [ -e "$file" ] || [ -L "$file" ] || continue
    case $file in "$named") ;; *.crt) kr_pem "$file" ;; *) kr_credential "$file" ;; esac
  done
  current=$KUBELET_PKI/kubelet-client-current.pem
  [ -e "$current" ] || [ -L "$current" ] || kr_stat "$current"
  kr_setting authentication.x509.clientCAFile client-ca-file "$KR_PKI/ca.crt"
  KR_KUBELET_CA=$KR_PICK
  kr_val ca_path "$KR_KUBELET_CA"
  kr_pem "$KR_KUBELET_CA"
}

# kr_kubelet_state: report the process, its unit and its health. Sets KR_KUBELET_PID and KR_KUBELET_HEALTH.
kr_kubelet_state() {
  local uptime port address url
  kr_find_own kubelet
  KR_PIDS=${KR_PIDS# }
  KR_KUBELET_PID=${KR_PIDS%% *}
  kr_val pid "$KR_KUBELET_PID"
  if kr_have systemctl; then kr_systemd_unit kubelet; kr_text unit "$KR_SAID" "$KR_SYSTEMD_RC"; fi
  read -r uptime _ </proc/uptime && kr_val uptime "${uptime%.*}"
  kr_setting healthzPort healthz-port 10248
  kr_integer
  port=$KR_PICK
  kr_setting healthzBindAddress healthz-bind-address 127.0.0.1
  address=$KR_PICK
  case $address in 0.0.0.0) address=127.0.0.1 ;; ::) address=::1 ;; esac
  KR_KUBELET_HEALTH='' url=''
  [ "$port" = 0 ] || url=$(kr_host "$address"):$port
  kr_val healthz_at "$url"
  [ -n "$KR_KUBELET_PID" ] && [ "$port" != 0 ] && KR_KUBELET_HEALTH=$(kr_kubelet_healthz "$address" "$port")
  kr_val healthz "$KR_KUBELET_HEALTH"
  if [ -n "$KR_KUBELET_PID" ] && [ -z "$KR_KUBELET_HEALTH" ] && kr_listens "$port"; then kr_val healthz_late yes; fi
  if [ "$KR_KUBELET_HEALTH" != ok ] && [ "$KR_KUBELET_HEALTH" != listens ] && kr_have journalctl; then
    kr_ending journal kubelet kubelet "$KUBELET_TEXT" "$KUBELET_CONFIG"
  fi
}

# kr_kubelet_plugins: report the registered plugins, except volume drivers, which prepare no resource claims.
kr_kubelet_plugins() {
  local file name
  kr_val plugins looked
  for file in "$KUBELET_ROOT"/plugins_registry/* "$KUBELET_ROOT"/plugins/*/dra*.sock; do
    [ -e "$file" ] || continue
    name=${file##*/} name=${name%.sock} name=${name%-reg}
    [ -e "$KUBELET_ROOT/plugins/$name/csi.sock" ] || kr_val plugin "$file"
  done
}

# kr_kubelet_env: print the path of the last kubeadm-flags.env that the kubelet's unit names.
kr_kubelet_env() {
  local said
  said=
  # shellcheck disable=SC2086 # a list of paths
  set -- $KR_KUBELET_UNITS
  [ $# -eq 0 ] || said=$(sed -n 's/^EnvironmentFile=-\{0,1\}\(.*kubeadm-flags.env\)$/\1/p' "$@" 2>/dev/null)
  printf '%s\n' "${said##*"$NL"}"
}

# kr_kubelet_flags FILE: report whether the last line is cut off. No flag leaves the node: it may be a secret.
kr_kubelet_flags() {
  local line how
  line='' how=''
  while IFS= read -r line; do :; done 2>/dev/null <"$1"
  case $line in
    '' | '#'* | *=\"*\") ;;
    *=*) case ${line#*=} in '' | \"*) how=torn ;; esac ;;
    *) how=torn ;;
  esac
  kr_stat "$1" "$how"
}

# kr_kubelet_pods LOGS: report when the oldest process (except pause) of each static pod outside the control plane
# began. The UID of a static pod is a hash without dashes, and is part of the names of its cgroups.
kr_kubelet_pods() {
  local directory uid stats oldest
  for directory in "$1"/*; do
    case ${directory##*/} in
      kube-system_etcd-* | kube-system_kube-apiserver-*) continue ;;
      kube-system_kube-controller-manager-* | kube-system_kube-scheduler-*) continue ;;
    esac
    uid=${directory##*_}
    case $uid in *[!0-9a-f]*) continue ;; esac
    [ "${#uid}" -eq 32 ] || continue
    stats=$(grep -lsF "$uid" /proc/[0-9]*/cgroup | sed 's/cgroup$/stat/')
    [ -n "$stats" ] || continue
    # shellcheck disable=SC2086 # a list of paths below /proc
    oldest=$(cat /proc/stat $stats 2>/dev/null | awk -v hz="$(getconf CLK_TCK 2>/dev/null || echo 100)" '
      $1 == "btime" { b = $2 }
      /^[0-9]+ \((pause|conmon)\)/ { next }
      /^[0-9]+ \(/ { sub(/^[0-9]+ \(.*\) /, ""); if ($1 != "Z" && (s == "" || $20 + 0 < s)) s = $20 + 0 }
      END { if (s != "") printf "%d\n", b + s / hz }')
    kr_val pod_began "${directory##*/}|$oldest"
  done
}

# kr_kubelet_standalone ENV-FILE: report whether the kubelet of a kubeadm node lacks --kubeconfig now or at its next
# start. ENV-FILE is kubeadm-flags.env if the unit names it. A wrapper may pass flags of its own.
kr_kubelet_standalone() {
  [ -n "$KUBELET_TEXT" ] && [ -s "$KUBELET_ROOT/kubeadm-flags.env" ] || return 0
  # shellcheck disable=SC2086 # a list of paths
  case $KUBELET_TEXT in
    *--kubeconfig*)
      [ -n "$1" ] || case $(sed -n 's/^ExecStart=//p' /dev/null $KR_KUBELET_UNITS | tail -n 1) in
        *' '*) ;;
        *bin/kubelet) kr_val standalone next ;;
      esac ;;
    *) ! kr_unit kubelet | grep -qE 'bin/kubelet( |$)' || kr_val standalone now ;;
  esac
}

# kr_kubelet_version: report the kubelet's version. Starting the program costs a third of this section, so take the
# version from the Node object if kr_pods has just read it, unless the program was replaced since the kubelet started.
kr_kubelet_version() {
  local version program
  version=${KR_SET_VERSION:-} program=$(command -v kubelet)
  # shellcheck disable=SC3013 # every shell of a node has -ef
  if [ -z "$version" ] && { [ -z "$program" ] || [ "/proc/$KR_KUBELET_PID/exe" -ef "$program" ]; }; then
    case ${KR_NODE_AND_PODS:-} in *"${NL}version v"*) version=${KR_NODE_AND_PODS#*"${NL}version "} ;; esac
  fi
  if [ -n "$version" ]; then
    kr_text version "${version%%"$NL"*}"
  elif [ -n "$program" ]; then
    kr_out version kr_limit 4 kubelet --version
  fi
}

# kr_kubelet_cgroups DIR: report the version of cgroups, the drivers that a kubelet has had since the boot, and the
# containers that run outside of their pod's cgroup.
kr_kubelet_cgroups() {
  [ ! -e "$1/cgroup.controllers" ] || kr_val cgroup_v2 yes
  if [ -d "$1/kubepods.slice" ] || [ -d "$1/memory/kubepods.slice" ]; then kr_val cgroup_driver systemd; fi
  if [ -d "$1/kubepods" ] || [ -d "$1/memory/kubepods" ]; then kr_val cgroup_driver cgroupfs; fi
  kr_out stray_cgroups kr_stray_cgroups "$1"
}

kr_section_kubelet() {
  local host_name env file
  host_name=''
  read -r host_name </proc/sys/kernel/hostname
  kr_val hostname "$host_name"
  kr_pick "$KUBELET_TEXT" hostname-override
  kr_val hostname_override "$KR_PICK"
  kr_pick "$KUBELET_TEXT" cloud-provider
  kr_val cloud_provider "$KR_PICK"
  kr_val root "$KUBELET_ROOT"
  kr_val cert_dir "$KUBELET_PKI"
  kr_val manifests "$KR_MANIFESTS"
  kr_val config_path "$KUBELET_CONFIG"
  kr_pick "$KUBELET_TEXT" config
  [ -z "$KUBELET_TEXT" ] || [ -n "$KR_PICK" ] || kr_val config_named no
  kr_val kubeconfig_path "$KUBELET_KUBECONFIG"
  kr_kubelet_state
  kr_kubelet_cgroups /sys/fs/cgroup
  kr_guarded "$KUBELET_CONFIG" config
  KR_KUBELET_UNITS=$(kr_unit_files kubelet)
  env=$(kr_kubelet_env)
  kr_val flags_path "$env"
  kr_kubelet_standalone "$env"
  kr_replaced_files "$env" # first, because the next line may call that file torn
  [ -z "$env" ] || kr_kubelet_flags "$env"
  kr_kubelet_credentials
  kr_kubelet_reports
  kr_kubelet_serving
  [ ! -d "$KR_MANIFESTS" ] || kr_val manifests_dir there
  for file in "$KR_MANIFESTS"/*; do
    [ -f "$file" ] && kr_val static_pod "$file" && kr_pod "$file"
  done
  for file in cpu_manager_state memory_manager_state allocated_pods_state actuated_pods_state dra_manager_state; do
    [ -e "$KUBELET_ROOT/$file" ] && kr_val checkpoint "$KUBELET_ROOT/$file" && kr_guarded "$KUBELET_ROOT/$file" plain
  done
  [ ! -e "$KUBELET_ROOT/dra_manager_state" ] || kr_kubelet_plugins
  kr_kubelet_pods /var/log/pods
  kr_pod_needs
  kr_churn
  kr_upgrade_signs
  kr_kubelet_version
}
