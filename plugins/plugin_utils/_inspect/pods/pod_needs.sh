# shellcheck shell=sh
# Part of section kubelet: what pods need of this node before a container of theirs starts, and what the kubelet says of
# static pods that do not run. Starts no program on a healthy node.

# kr_needs_resolver: report the file from which pods get their name servers, unless the kubelet is set to use none.
kr_needs_resolver() {
  case $KUBELET_TEXT$NL in *"$NL--resolv-conf=$NL"*) return 0 ;; esac
  kr_setting resolvConf resolv-conf
  case $KR_PICK:$KUBELET_SETTINGS in :*"${NL}resolvConf=$NL"*) return 0 ;; esac
  kr_path=${KR_PICK:-/etc/resolv.conf}
  [ "$kr_path" != /dev/null ] || return 0
  kr_state "$kr_path"
  kr_val resolver "$KR_STATE $kr_path"
  [ "$KR_STATE" != ok ] || kr_needs_loop "$kr_path"
  case $KR_STATE in
    ok | empty) return 0 ;;
    dangling) kr_val resolver_link "$(readlink "$kr_path")" ;;
  esac
  # With a server on the node itself, CoreDNS would ask itself.
  # shellcheck disable=SC2094 # its name is written, not the file
  while read -r kr_k kr_v _; do
    case $kr_k:$kr_v in
      nameserver:127.* | nameserver:::1) ;;
      nameserver:?*) kr_val resolver_instead /etc/resolv.conf; break ;;
    esac
  done 2>/dev/null </etc/resolv.conf
}

# kr_needs_loop FILE: report if all name servers in FILE are loopback addresses, at which CoreDNS would ask itself.
kr_needs_loop() {
  kr_own=
  while read -r kr_k kr_v _; do
    case $kr_k:$kr_v in
      nameserver:127.* | nameserver:::1) kr_own=$kr_v ;;
      nameserver:?*) return 0 ;;
    esac
  done <"$1"
  [ -z "$kr_own" ] || kr_val resolver_loop "$kr_own"
}

# kr_network_lost PATH: report the seconds since PATH changed. Use the ctime: a restored file has its old mtime.
kr_network_lost() {
  [ -e "$1" ] && kr_w=$(stat -L -c %Z "$1") || return 0
  kr_val network_lost_for "$(($(date +%s) - kr_w))"
}

# kr_needs_network: report the first CNI configuration, which the runtime uses, and the installed CNI programs.
kr_needs_network() {
  kr_cni_configs
  kr_cni=$KR_CNI_FILE
  [ -n "$kr_cni" ] || { kr_val network_state missing; kr_network_lost "$KR_CNI_DIR"; return 0; }
  kr_val network_config "$kr_cni"
  kr_guarded "$kr_cni" foreign
  kr_w=
  [ "$KR_STATE" != ok ] || read -r kr_w <"$kr_cni" # nothing, if it is full of NUL bytes
  [ -n "$kr_w" ] || kr_network_lost "$kr_cni"
  kr_pick "$KUBELET_TEXT" cni-bin-dir "/opt/cni/bin /usr/lib/cni /usr/libexec/cni"
  for kr_d in $KR_PICK; do
    [ -d "$kr_d" ] || continue
    kr_names=
    for kr_f in "$kr_d"/*; do [ ! -x "$kr_f" ] || [ ! -f "$kr_f" ] || kr_names="$kr_names ${kr_f##*/}"; done
    kr_val network_programs "$kr_d$kr_names"
  done
}

# kr_needs_leases: report how many IPv4 addresses host-local has reserved for pods, and their range ("?" if unclear).
kr_needs_leases() {
  [ -n "$kr_cni" ] && [ -d /var/lib/cni/networks ] || return 0
  kr_range=
  while IFS= read -r kr_l || [ -n "$kr_l" ]; do
    while case $kr_l in *'"subnet"'*'"'*'"'*) ;; *) false ;; esac; do
      kr_l=${kr_l#*'"subnet"'} kr_l=${kr_l#*'"'}
      case ${kr_l%%'"'*} in *:*) ;; *) kr_range=${kr_range:+"?"} kr_range=${kr_range:-${kr_l%%'"'*}} ;; esac
    done
  done <"$kr_cni"
  # Flannel keeps the range in a file of its own.
  [ -n "$kr_range" ] || [ ! -r /run/flannel/subnet.env ] || while IFS='=' read -r kr_k kr_v; do
    [ "$kr_k" != FLANNEL_SUBNET ] || kr_range=$kr_v
  done </run/flannel/subnet.env
  for kr_d in /var/lib/cni/networks/*; do
    set -- "$kr_d"/[0-9]*.*.*.*
    [ ! -e "$1" ] || kr_val reserved "$# ${kr_range:-?} $kr_d"
  done
}

# kr_needs_files COMPONENT TEXT MANIFEST: report the configuration files and CAs that the flags in TEXT name. Other
# certificates, kubeconfigs and the encryption configuration are inspected elsewhere.
kr_needs_files() {
  for kr_flag in audit-policy-file admission-control-config-file authentication-config authorization-config \
    authorization-policy-file egress-selector-config-file tracing-config-file oidc-ca-file config \
    audit-webhook-config-file authentication-token-webhook-config-file authorization-webhook-config-file \
    token-auth-file cloud-config client-ca-file requestheader-client-ca-file etcd-cafile trusted-ca-file \
    peer-trusted-ca-file root-ca-file kubelet-certificate-authority; do
    kr_pick "$2" "$kr_flag"
    kr_needs_file "$1" "--$kr_flag" "$KR_PICK" "$3" || continue
    [ "$kr_flag" != admission-control-config-file ] || kr_needs_admission "$kr_f" "$3"
  done
}

# kr_needs_file COMPONENT FLAG PATH MANIFEST: report the file and set kr_f to its path on the node; fail if it has none.
kr_needs_file() {
  case $3 in /*) kr_f=$3 ;; *) return 1 ;; esac
  # A static pod may see a file under another path than the node, or have it in its image.
  [ -f "$kr_f" ] || [ ! -f "$4" ] || kr_f=$(kr_mounted "$4" "$3")
  # Part of a mounted directory (subPath), or a path within the container that a unit starts.
  if [ "$kr_f" != "$3" ] && [ -d "$kr_f" ]; then return 1; fi
  [ -f "$4" ] || [ -d "${kr_f%/*}" ] || return 1
  [ -n "$kr_f" ] || return 1
  kr_val named_file "$1|$2|$kr_f"
  case $KR_STATS$NL in *"$NL$kr_f$NL"*) ;; *) kr_stat "$kr_f" ;; esac
  case $2 in *ca-file | *cafile | *-authority | --token-auth-file) ;; *) kr_needs_lines "$kr_f" ;; esac
}

# kr_needs_admission FILE MANIFEST: report the files that the admission configuration names by absolute paths.
kr_needs_admission() {
  [ -f "$1" ] || return 0
  kr_named=''
  while read -r kr_l || [ -n "$kr_l" ]; do
    kr_l=${kr_l#- } kr_l=${kr_l%% \#*}
    kr_v=${kr_l#*: } kr_v=${kr_v#[\"\']} kr_v=${kr_v%[\"\']}
    case $kr_v in *[!A-Za-z0-9/._-]*) continue ;; esac
    case $kr_l in 'path: '* | 'kubeConfigFile: '*) kr_named="$kr_named ${kr_l%%:*}=$kr_v" ;; esac
  done 2>/dev/null <"$1"
  for kr_entry in $kr_named; do
    kr_needs_file kube-apiserver "admission ${kr_entry%%=*}" "${kr_entry#*=}" "$2" || :
  done
}

# kr_needs_lines FILE: report the lengths of up to 400 lines, and last the length of what follows the final newline.
# Compared with those of other nodes, they show whether the file was cut off.
kr_needs_lines() {
  [ -f "$1" ] || return 0
  kr_lengths='' kr_l='' kr_n=0
  while [ "$kr_n" -lt 400 ] && IFS= read -r kr_l; do
    kr_lengths=$kr_lengths${#kr_l}, kr_n=$((kr_n + 1)) kr_l=''
  done 2>/dev/null <"$1"
  kr_val lines "$kr_lengths${#kr_l} $1"
}

# kr_needs_units: report the unit files of the kubelet and the container runtime.
kr_needs_units() {
  kr_units=$KR_KUBELET_UNITS
  # Unless it has all the flags, an environment file may be empty. That of kubeadm has a check of its own.
  case $KUBELET_TEXT in
    '' | *--kubeconfig*) ;;
    *) for kr_f in $(kr_unit_sources kubelet); do
        case $kr_f in /etc/kubernetes/*.env) kr_units="$kr_units $kr_f" ;; esac
      done ;;
  esac
  for kr_d in $KR_UNIT_DIRS; do
    kr_f=$kr_d/${KR_RUNTIME_UNIT:-}.service
    if [ -f "$kr_f" ] && [ ! -L "${kr_d%/systemd/system}" ]; then kr_units="$kr_units $kr_f"; break; fi
  done
  for kr_f in $kr_units; do
    kr_val unit_file "$kr_f"
    kr_stat "$kr_f"
    kr_needs_lines "$kr_f"
  done
}

# kr_needs_address COMPONENT FLAG: report the listen addresses in KR_PICK. Set KR_GONE to one that the node lacks.
kr_needs_address() {
  [ -n "$KR_PICK" ] || return 0
  kr_val listens_at "$1|--$2|$KR_PICK"
  kr_ifs=$IFS IFS=,
  for kr_w in $KR_PICK; do
    case $kr_w in *://*) kr_w=${kr_w#*://} kr_w=${kr_w%:*} ;; esac
    kr_w=${kr_w#"["} kr_w=${kr_w%"]"}
    case $kr_w in '' | 0.0.0.0 | 127.* | :: | ::1 | *[!0-9A-Fa-f:.]*) continue ;; esac
    case $KR_ADDRESSES$NL in *" $kr_w$NL"* | *" $kr_w floating$NL"*) ;; *) KR_GONE=$kr_w ;; esac
  done
  IFS=$kr_ifs
}

kr_needs_addresses() {
  KR_GONE=
  for kr_flag in listen-peer-urls listen-client-urls; do
    kr_pick "$ETCD_TEXT" "$kr_flag"
    kr_needs_address etcd "$kr_flag"
  done
  kr_pick "$APISERVER_TEXT" bind-address
  kr_needs_address kube-apiserver bind-address
  kr_pick "$KUBELET_TEXT" node-ip
  kr_needs_address "the kubelet" node-ip
  [ -z "$KR_GONE" ] || [ -z "$KR_ADDRESSES" ] || kr_needs_networks
}

# kr_needs_networks: report the default route, and each interface with its IPv4 network and the tool that configures it
# at boot. This shows where a lost address may belong.
kr_needs_networks() {
  while read -r kr_if kr_w _; do
    [ "$kr_w" != 00000000 ] || { kr_val default_route "$kr_if"; break; }
  done </proc/net/route
  kr_limit 2 ip -o -4 addr show scope global 2>/dev/null | while read -r _ kr_if _ kr_w _; do
    case $kr_if in kube-* | nodelocaldns* | cali* | veth*) continue ;; esac
    kr_val network "$kr_if $kr_w $(kr_configured_by "$kr_if")"
  done
}

# kr_configured_by INTERFACE: print the tool that configures the interface, if that is known.
kr_configured_by() {
  read -r kr_n <"/sys/class/net/$1/ifindex" || return 0
  case $(cat "/run/systemd/netif/links/$kr_n" "/run/NetworkManager/devices/$kr_n" 2>/dev/null) in
    *NETWORK_FILE=*netplan*) echo netplan ;;
    *NETWORK_FILE=/*) echo systemd-networkd ;;
    *managed=true*)
      set -- /run/NetworkManager/system-connections/netplan-*
      if [ -e "$1" ]; then echo netplan; else echo NetworkManager; fi ;;
    *)
      if [ -f "/etc/sysconfig/network-scripts/ifcfg-$1" ]; then echo ifcfg
      elif grep -qsE "^[ $TAB]*iface[ $TAB]+$1[ $TAB]" /etc/network/interfaces /etc/network/interfaces.d/*; then
        echo ifupdown
      fi ;;
  esac
}

# kr_needs_words: print the kubelet's recent errors about the control plane's static pods.
kr_needs_words() {
  read -r kr_host_name </proc/sys/kernel/hostname
  kr_pick "$KUBELET_TEXT" hostname-override "$kr_host_name"
  kr_kubelet_said 15 | kr_pod_errors "$KR_PICK"
}

# kr_kubelet_said MINUTES: print the recent log of the running kubelet only: a repair of the cause restarts it.
kr_kubelet_said() {
  if ! kr_since kubelet || ! kr_is_new $(($1 * 60)); then KR_SINCE=$(($(date +%s) - $1 * 60)); fi
  kr_log_end 4 kubelet.service 6000 "$KR_SINCE" bare
}

# kr_pod_errors NODE <LOG: print the errors about the control plane's static pods. A user's pod may have the same name
# in another namespace or in its image. Drop lines about hooks, which quote their command.
# guard:            kr_pod_errors m1 <FILE
# leaves the node:  E1218 09:00:00.000000 1 pod.go:1] "Failed" err="no such file" pod="kube-system/etcd-m1"
# leaves the node:  E1218 09:00:00.000000 1 file.go:1] "Could not process manifest file" path="/manifests/etcd.yaml"
# stays:            E1218 09:00:00.000000 1 file.go:1] "Could not process manifest file" err="hunter2" path="/own.yaml"
# stays:            E1218 09:00:00.000000 1 file.go:1] Can't process manifest file "/etcd.yaml": invalid pod: &{hunter2}
# stays:            I1218 09:00:00.000000 1 flags.go:64] FLAG: --azure-client-secret="hunter2"
# stays:            E1218 09:00:00.000000 1 x.go:1] "Failed" err="hunter2" pod="shop/etcd-backup"
# stays:            E1218 09:00:00.000000 1 x.go:1] "Failed" err="own/kube-system/etcd-m1:hunter2" pod="own/etcd-m1"
# stays:            E1218 09:00:00.000000 1 x.go:1] "PreStop hook" err="command 'a hunter2'" pod="kube-system/etcd-m1"
kr_pod_errors() {
  kr_plane='(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)'
  kr_static=$kr_plane-$1
  # Quotes in what others say are escaped. The second is how kubelets before 1.20 say it.
  kr_older="Error syncing pod [^ ]+ \(\"${kr_static}_kube-system\("
  kr_volume="Operation for .* pod \"$kr_static\" \(UID: \"$KR_STATIC_UID\"\)"
  kr_refused="\"?(Could not|Can't) process manifest file.*/$kr_plane\.[a-z]+\""
  grep -E -e "^E[0-9]{4} [^]]*\] (.* pod=\"kube-system/$kr_static\"|$kr_older|$kr_volume|$kr_refused)" \
    -e "^[IW][0-9]{4} [^]]*\] \"(Pod admission denied|Failed to admit pod).* pod=\"kube-system/$kr_static\"" |
    grep -vE "[Hh]ook|command '|invalid pod: &" | cut -c1-1200 | awk "$KR_RULES"'
      # Keep only the last two of each repeated line, so that the first error is not pushed out.
      { text = $0; sub(/^[^]]*\] /, "", text); gsub(/[0-9]/, "", text); line[NR] = $0; key[NR] = text }
      { before[text] = last[text]; last[text] = NR }
      END { for (i = 1; i <= NR; i++) if (i >= before[key[i]] + 0) print safe_line(line[i]) }' | tail -n 32
}

# kr_needs_reasons: if the kubelet is healthy, report why a static control plane pod is down, or else the node's pods.
kr_needs_reasons() {
  [ "$kr_health" = ok ] || return 0
  if kr_static_pod_is_down "$KR_MANIFESTS/"; then kr_out pod_errors kr_needs_words; else kr_pods; fi
}

# kr_needs_pause: report an empty pause program in an image if no sandbox runs. The kubelet does not log why they exit.
kr_needs_pause() {
  for kr_d in '/var/lib/containerd/io.containerd.snapshotter.*/snapshots/*/fs' '/var/lib/docker/overlay2/*/diff'; do
    for kr_f in $kr_d/pause $kr_d/usr/local/bin/pause; do
      [ -f "$kr_f" ] && [ -x "$kr_f" ] && [ ! -s "$kr_f" ] || continue
      grep -qsx pause /proc/[0-9]*/comm || kr_val empty_pause "$kr_f"
      return 0
    done
  done
}

kr_kubelet_api_errors() { kr_log_end 2 kubelet.service 1000 $(($(date +%s) - 60)) bare | kr_api_words; }

# kr_api_words <LOG: print why the kubelet last failed to report. Print known phrases only: a URL may have a password.
# guard:            kr_api_words <FILE
# leaves the node:  E1218 09:00:00 1 x.go:1] "Failed to ensure lease" err="x509: certificate signed by unknown CA"
# leaves the node:  E1218 09:00:00 1 x.go:1] "Error updating node status" err="proxyconnect tcp: i/o timeout"
# leaves the node:  E1218 09:00:00 1 x.go:1] "Failed to ensure lease" err="is forbidden: User a cannot get resource"
# stays:            E1218 09:00:00 1 x.go:1] "Failed to ensure lease" err="Get https://a:hunter2@b: invalid"
# stays:            E1218 09:00:00 1 x.go:1] "Failed to update lease" err="failed calling webhook: x509: hunter2"
# stays:            E1218 09:00:00 1 x.go:1] "Probe failed" output="x509: hunter2"
kr_api_words() {
  awk '
    !/^E[0-9]+ [^]]*\] "?([Ff]ailed to (ensure|update) lease|Error updating node status|Unable to register)/ { next }
    /(calling|admission) webhook/ { said = ""; next } # the API server was reached
    match($0, /x509: [A-Za-z0-9 .,:*-]+|proxyconnect tcp[a-z0-9 .:\/]*|TLS handshake timeout/) ||
      match($0, /is forbidden: User [a-z0-9:.\\"-]+ cannot [A-Za-z0-9 .\\"\/-]+/) ||
      match($0, /HTTP response to HTTPS client|connection reset by peer|Unauthorized|Forbidden/) {
      said = substr($0, RSTART, RLENGTH > 300 ? 300 : RLENGTH)
      sub(/" [a-z]+$/, "", said); gsub(/\\/, "", said) # the end of err="…", and its escapes
    }
    END { if (said != "") print said }'
}

kr_pod_needs() {
  kr_needs_resolver
  kr_needs_network
  kr_needs_leases
  kr_needs_units
  kr_setting authentication.x509.clientCAFile client-ca-file
  [ -z "$KR_PICK" ] || kr_val named_file "the kubelet|clientCAFile|$KR_PICK" # kr_kubelet_credentials reports the file
  kr_needs_files etcd "$ETCD_TEXT" "$ETCD_MANIFEST"
  kr_needs_files kube-apiserver "$APISERVER_TEXT" "$APISERVER_MANIFEST"
  kr_needs_files kube-controller-manager "$KCM_TEXT" "$KCM_MANIFEST"
  kr_needs_files kube-scheduler "$SCHEDULER_TEXT" "$SCHEDULER_MANIFEST"
  kr_needs_addresses
  kr_needs_pause
  kr_needs_reasons
}
