# shellcheck shell=sh
# Section changes of the follow-up read: read each component's configuration files and their backups, and find when
# files and packages last changed, when the node booted, and when its containers were started.

KR_LISTED=$NL KR_TIMED=''

# kr_config_text FORM PATH: print the file's record and its text without secrets, once for each path.
kr_config_text() {
  case $KR_LISTED in *"$NL$2$NL"*) return ;; esac
  KR_LISTED=$KR_LISTED$2$NL
  kr_state "$2"
  if [ "$KR_STATE" = missing ]; then KR_TIMED=$KR_TIMED$NL${2%/*}; else KR_TIMED=$KR_TIMED$NL$2; fi
  if [ "$KR_STATE" != ok ] || [ "$1" = other ]; then kr_stat "$2" data; return; fi
  KR_SUMMED=$KR_SUMMED$NL$2
  if [ "$1" != kubeconfig ] && [ -n "$(kr_with_key "$2")" ]; then kr_stat "$2" withheld; return; fi
  case $1 in
    manifest | yaml) kr_guarded "$2" component-lines ;;
    kubelet) kr_guarded "$2" config-lines ;;
    table) kr_stat "$2"; kr_body "$2" sed 's/[#;].*/#blanked/; 5000q' "$2" ;;
    *) kr_guarded "$2" "$1" ;;
  esac
}

# kr_config FORM PATH: report a file of KR_COMPONENT, and the three newest copies that editors, people, package
# managers, kubeadm or our own runs have made of the file.
# Sets KR_CONFIG_FORM and KR_ORIGINAL for kr_config_copy.
kr_config() {
  local copy
  case $2 in /*) ;; *) return ;; esac
  kr_val config "$KR_COMPONENT $1 $2"
  kr_config_text "$1" "$2"
  [ "$1" != other ] || return 0
  KR_CONFIG_FORM=$1 KR_ORIGINAL=$2
  set --
  for copy in "$KR_ORIGINAL"[~._-]* "${KR_ORIGINAL%/*}/.${KR_ORIGINAL##*/}".* \
    /var/lib/kuberevive/*/files"$KR_ORIGINAL" "$KR_CONF_DIR"/tmp/kubeadm-*/"${KR_ORIGINAL##*/}"; do
    case $copy in *.sw? | *.rpmnew | *.dpkg-dist | *.dpkg-new | *.part) continue ;; esac # these never were in use
    [ ! -f "$copy" ] || [ ! -s "$copy" ] || set -- "$@" "$copy"
  done
  [ $# -gt 0 ] || return 0
  # shellcheck disable=SC2012 # by time
  kr_each_line "$(ls -1tc "$@" | head -n 3)" kr_config_copy
}

kr_config_copy() {
  printf 'val\tcopy\t%s\t%s\n' "$KR_ORIGINAL" "$1"
  kr_config_text "$KR_CONFIG_FORM" "$1"
}

# kr_each_line TEXT COMMAND…: run the command in this shell with each non-empty line as its last argument.
kr_each_line() {
  local lines line
  lines=$1
  shift
  while [ -n "$lines" ]; do
    line=${lines%%"$NL"*}
    lines=${lines#"$line"}
    set -- "${lines#"$NL"}" "$@" # the command may use this function, too
    [ -z "$line" ] || kr_but_first "$@" "$line"
    lines=$1
    shift
  done
}

kr_but_first() { shift; "$@"; }

# kr_config_unit UNIT: report the unit's file, drop-ins and environment files, and its last long runs.
kr_config_unit() {
  local unit_list directory
  unit_list=$(kr_unit_files "$1")
  kr_each_line "$unit_list" kr_config unit
  for directory in $KR_UNIT_DIRS; do
    [ ! -d "$directory/$1.service.d" ] || KR_TIMED=$KR_TIMED$NL$directory/$1.service.d
  done
  # shellcheck disable=SC2086 # a list of paths
  kr_each_line "$(IFS=$NL; set -f; sed -n 's/^EnvironmentFile=-\{0,1\}//p' /dev/null $unit_list)" kr_config env
  ! kr_have journalctl || kr_each_line "$(kr_unit_events "$1" | kr_long_runs)" kr_val "ran.$KR_COMPONENT"
  kr_progress
}

# kr_unit_events UNIT: print only what systemd itself has logged, which goes back further than a busy unit's own lines.
kr_unit_events() (
  TZ=UTC0
  export TZ
  kr_limit 3 journalctl _PID=1 "UNIT=$1.service" -n 20000 -o short-iso --no-pager 2>/dev/null </dev/null
)

# kr_long_runs <JOURNAL: print the last ten runs of at least 30 seconds: a component that rejects its configuration
# exits sooner. A line has the start, the end, and "failed" if nobody asked for the end. The end is "-" if it was not
# logged: the run goes on, or the power was cut.
kr_long_runs() {
  awk '
    function second(time) { return substr(time, 12, 2) * 3600 + substr(time, 15, 2) * 60 + substr(time, 18, 2) }
    function is_long(end) { return substr(began, 1, 10) != substr(end, 1, 10) || second(end) - second(began) >= 30 }
    /: Started / { if (began != "") run[++runs] = began " -"; began = substr($1, 1, 19) }
    began != "" && /: Stopp(ing|ed) |[Mm]ain process exited|Failed with result/ {
      if (is_long(ended = substr($1, 1, 19))) run[++runs] = began " " ended (/: Stopp(ing|ed) / ? "" : " failed")
      began = ""
    }
    END {
      if (began != "") run[++runs] = began " -"
      for (i = (runs > 10 ? runs - 9 : 1); i <= runs; i++) print run[i]
    }'
}

# kr_config_flag --FLAG=VALUE: report the file that the flag names; only state and time if all of it may be secret.
kr_config_flag() {
  case $1 in
    --bootstrap-kubeconfig=* | --*log-*=*) ;; # they come and go, or grow
    --*kubeconfig=/* | --*-webhook-config-file=/*) kr_config kubeconfig "${1#*=}" ;;
    --config=/* | --config-file=/*) [ "$KR_COMPONENT" = kubelet ] || kr_config yaml "${1#*=}" ;;
    --audit-policy-file=/* | --admission-control-config-file=/* | --authentication-config=/* | \
      --authorization-config=/* | --egress-selector-config-file=/* | --tracing-config-file=/*)
      kr_config yaml "${1#*=}" ;;
    --*=/*) [ ! -f "${1#*=}" ] || kr_config other "${1#*=}" ;;
  esac
}

# kr_config_flags TEXT: report the files that the flags name. TEXT is output of kr_words.
kr_config_flags() {
  kr_each_line "$(printf '%s\n' "$1" | awk '/^--/ { flag = $0; if (/=/) print; next } { print flag "=" $0 }')" \
    kr_config_flag
}

# kr_config_begin COMPONENT PROGRAM: set KR_COMPONENT, and report when the program started.
kr_config_begin() {
  KR_COMPONENT=$1
  ! kr_since "$2" || kr_val "started.$1" "$KR_SINCE"
}

# kr_config_of_plane COMPONENT MANIFEST UNIT TEXT: report a control plane component's files and its container's command.
kr_config_of_plane() {
  local words_now
  [ -n "$2$3" ] || return 0
  kr_config_begin "$1" "$1"
  if [ -n "$2" ]; then kr_config manifest "$2"; else kr_config_unit "$3"; fi
  kr_config_flags "$4"
  [ -n "$2" ] && words_now=$(kr_process "$1" static) || return 0
  # The container of an earlier manifest is only there while no kubelet has acted on the new one.
  kr_val "container.$1" "$(kr_cgroup "/proc/$(kr_own_process "$1" static)"; kr_container; echo "$KR_CONTAINER")"
  printf '%s\n' "$words_now" | sed 's/[\\"]/\\&/g; s/.*/- "&"/' |
    awk -v edge="$KR_EDGE" -v path="command.$1" -v mode=component "$KR_GUARD"
}

kr_config_of_kubelet() {
  local part
  kr_config_begin kubelet kubelet
  kr_config_unit kubelet
  kr_config kubelet "$KUBELET_CONFIG"
  kr_pick "$KUBELET_TEXT" config-dir
  if [ -n "$KR_PICK" ]; then
    for part in "$KR_PICK"/*.conf; do [ ! -f "$part" ] || kr_config kubelet "$part"; done
  fi
  kr_config kubeconfig "$KUBELET_KUBECONFIG"
  kr_config_flags "$KUBELET_TEXT"
}

# kr_config_of_daemon UNIT FLAG FORM USUAL-FILE: report a runtime's unit, its configuration file, drop-ins and imports.
kr_config_of_daemon() {
  local part
  kr_config_unit "$1"
  kr_pick "$(kr_unit "$1")" "$2" "$4"
  set -- "$3" "$KR_PICK"
  kr_config "$1" "$2"
  for part in "${2%/*}"/conf.d/*.toml "$2".d/*; do [ ! -f "$part" ] || kr_config "$1" "$part"; done
  [ "$1" = toml ] && [ -f "$2" ] || return 0
  # shellcheck disable=SC2013 # patterns, which the shell is to expand
  for part in $(awk -F "[\"']" -v dir="${2%/*}/" '/^[ \t]*imports[ \t]*=/, /\]/ {
    for (i = 2; i < NF; i += 2) print ($i ~ /^\// ? "" : dir) $i }' "$2"); do
    [ ! -f "$part" ] || kr_config toml "$part"
  done
}

kr_config_of_runtime() {
  case $KR_RUNTIME in unknown) ! kr_installed containerd || KR_RUNTIME=containerd ;; esac # an edit may hide the socket
  case $KR_RUNTIME in
    containerd)
      kr_config_begin runtime containerd
      kr_config_of_daemon containerd config toml /etc/containerd/config.toml ;;
    docker) kr_config_begin runtime dockerd; kr_config_of_daemon docker config-file json /etc/docker/daemon.json ;;
    crio) kr_config_begin runtime crio; kr_config_of_daemon crio config toml /etc/crio/crio.conf ;;
  esac
}

# kr_config_of_host: report the files that no component owns, and by which programs find servers. A link belongs to the
# program that writes its target.
kr_config_of_host() {
  local file
  KR_COMPONENT=host
  for file in /etc/hosts /etc/resolv.conf; do [ ! -f "$file" ] || [ -L "$file" ] || kr_config table "$file"; done
  for file in /etc/containerd/certs.d/*/hosts.toml; do [ ! -f "$file" ] || kr_config toml "$file"; done
}

# kr_available_files: report the node's resolver files with their name servers, its programs and its CNI directories.
kr_available_files() {
  local path directory name
  for path in /etc/resolv.conf /run/systemd/resolve/resolv.conf /run/NetworkManager/no-stub-resolv.conf \
    /run/NetworkManager/resolv.conf /run/dnsmasq/resolv.conf; do
    [ ! -f "$path" ] || kr_val has_resolver "$path $(awk '$1 == "nameserver" { printf "%s ", $2 }' "$path")"
  done
  for directory in /usr/local/sbin /usr/local/bin /usr/sbin /usr/bin /opt/bin; do
    [ ! -L "$directory" ] || continue
    for name in kubelet containerd dockerd crio runc crun; do
      [ ! -f "$directory/$name" ] || [ ! -x "$directory/$name" ] || kr_val has_program "$directory/$name"
    done
  done
  for directory in /etc/cni/net.d $(kr_toml /etc/containerd/config.toml | sed -n 's/^.*\.conf_dir=//p'); do
    for path in "$directory"/*.conf "$directory"/*.conflist "$directory"/*.json; do
      [ ! -s "$path" ] || { kr_val has_cni_directory "${directory%/}"; break; }
    done
  done
}

# kr_available_sockets: report the listening sockets of containerd and CRI-O whose runtime has containers of pods.
kr_available_sockets() {
  local socket
  awk '$8 ~ /^\/.*(containerd|crio)[^\/]*\.sock$/ && !seen[$8]++ { print $8 }' /proc/net/unix | head -n 3 |
    while read -r socket; do
      case ${socket##*/} in
        *crio*) kr_limit 3 crictl -r "unix://$socket" pods -q ;;
        *) kr_limit 3 ctr -a "$socket" -n k8s.io containers ls -q ;;
      esac </dev/null 2>/dev/null | grep -q . && kr_val has_socket "$socket"
    done
}

# kr_available_in_containerd: report its pause images, and the snapshotters that work and have unpacked images.
kr_available_in_containerd() {
  local plugins name
  plugins=$(kr_limit 3 ctr -a "$KR_SOCKET" plugins ls 2>/dev/null) || return 0
  kr_each_line "$(kr_limit 3 ctr -a "$KR_SOCKET" -n k8s.io images ls -q 2>/dev/null | grep '/pause:')" kr_val has_pause
  kr_lookup "$(kr_toml /etc/containerd/config.toml)" root
  for name in $(printf '%s\n' "$plugins" | awk '$1 ~ /snapshotter/ && $NF == "ok" { print $2 }'); do
    set -- "${KR_PICK:-/var/lib/containerd}/io.containerd.snapshotter.v1.$name/snapshots"/*
    [ ! -e "$1" ] || kr_val has_snapshotter "$name"
  done
}

# kr_interface_kind INTERFACE: print "vpn", "bridge" for one without a port to the outside, "nat", or nothing.
kr_interface_kind() {
  local port
  # The user-mode networks of VirtualBox and QEMU give each guest this address and this gateway.
  if kr_limit 2 ip route show dev "$1" | grep -q 'via 10\.0\.2\.2 ' &&
    kr_limit 2 ip -o addr show dev "$1" | grep -q ' 10\.0\.2\.15/24 '; then
    echo nat
  elif [ -e "/sys/class/net/$1/tun_flags" ] || grep -qsxE 'DEVTYPE=(wireguard|ppp)' "/sys/class/net/$1/uevent"; then
    echo vpn
  elif [ -d "/sys/class/net/$1/bridge" ]; then
    for port in "/sys/class/net/$1/brif"/*; do
      case ${port##*/} in '*' | veth* | vnet* | tap* | *-nic) ;; *) return ;; esac
    done
    echo bridge
  fi
}

# kr_available_addresses: report the network and kind of interface of each address in KR_SET_REPORTED, and the source
# of the route to each address in KR_SET_SERVERS. No packet is sent.
kr_available_addresses() {
  local address
  kr_have ip || return 0
  for address in ${KR_SET_REPORTED:-}; do
    # shellcheck disable=SC2046 # two words: the interface, and the address with its prefix
    set -- $(kr_limit 2 ip -o addr show | awk -v at="$address/" 'index($4, at) == 1 { print $2, $4; exit }')
    [ $# -ne 2 ] || kr_val has_address "$2 $(kr_interface_kind "$1")"
  done
  for address in ${KR_SET_SERVERS:-}; do
    kr_val has_source "$address $(kr_limit 2 ip route get "$address" | sed -n 's/.* src \([^ ]*\).*/\1/p')"
  done
} 2>/dev/null

# kr_available: report what the node has, so that a setting which names something else can be corrected.
kr_available() {
  kr_available_files
  kr_available_addresses
  if [ ! -S "$KR_SOCKET" ]; then kr_available_sockets
  elif [ "$KR_RUNTIME" = containerd ]; then kr_available_in_containerd; fi
  kr_progress
}

# kr_packages: report changes of the packages that components need. rpm only knows when the present version came, so
# the logs of dnf, yum and zypper give the earlier ones, as NAME-VERSION-RELEASE.ARCHITECTURE.
kr_packages() {
  local names
  names='kube|cri-|containerd|docker|moby|runc|crun|etcd|linux-image|kernel|systemd|iptables|libseccomp'
  kr_val zone "$(date +%z)"
  cat /var/log/dpkg.log.1 /var/log/dpkg.log 2>/dev/null | grep -E "^[^ ]* [^ ]* (install|upgrade|remove) ($names)" |
    tail -n 60 | sed "s/^/val${TAB}dpkg$TAB/"
  kr_have rpm || return 0
  kr_limit 5 rpm -qa --nodigest --nosignature --qf '%{INSTALLTIME} %{NAME} %{VERSION}-%{RELEASE}\n' 2>/dev/null |
    grep -E "^[0-9]* ($names)" | sed "s/^/val${TAB}rpm$TAB/"
  cat /var/log/dnf.rpm.log.1 /var/log/dnf.rpm.log /var/log/yum.log /var/log/zypp/history 2>/dev/null | awk -F '|' '
    $2 == "install" { print $3 "-" $4 "." $5 }
    sub(/^.* (Installed|Updated|Upgraded|Downgraded): ([0-9]+:)?/, "")' |
    grep -E "^($names)" | tail -n 200 | sed "s/^/val${TAB}rpm_logged$TAB/"
}

kr_boots() (
  ! kr_newest 1 || kr_val booted "$KR_SINCE"
  kr_have journalctl || return 0
  TZ=UTC0
  export TZ
  kr_limit 2 journalctl --list-boots --no-pager 2>/dev/null </dev/null | tail -n 6 | sed "s/^/val${TAB}boot$TAB/"
)

# kr_config_stamps: report when the files in KR_TIMED changed, and the checksums of those in KR_SUMMED.
kr_config_stamps() {
  # Use ctime, because mv and cp -p give a new file an old mtime.
  # shellcheck disable=SC2086 # lists of paths
  (
    IFS=$NL
    set -f
    stat -L -c "val${TAB}time$TAB%Z %n" $KR_TIMED 2>/dev/null
    kr_out sums sha256sum /dev/null $KR_SUMMED
  )
}

# kr_own_changes JOURNAL…: report TIME RUN KIND SUM of our last repairs, with the path that each wrote or moved.
# SUM is the checksum that the run has left at that path, "missing", or "-" if that is unknown. Only the files in
# KR_SUMMED get one: the checksum of a file that holds little but a password would let a reader test guesses.
kr_own_changes() {
  [ -f "$1" ] || return 0
  summed=${KR_SUMMED:-}$NL awk -F '\t' 'FNR == 1 {
    written = FILENAME; sub(/journal$/, "written", written); split("", sums)
    while ((getline row <written) > 0) if (split(row, cells) == 2) sums[cells[2]] = cells[1]
    close(written)
  }
  $2 != "" && $3 !~ /^(refused|failed)/ {
    run = FILENAME; sub(/\/journal$/, "", run); sub(/.*\//, "", run); sub(/@.*/, "", $2)
    path = ""
    if ($3 ~ /^put \//) path = substr($3, 5)
    sum = sums[path] ~ /^([0-9a-f]+|missing)$/ ? sums[path] : "-"
    if (!index(ENVIRON["summed"], "\n" path "\n")) sum = "-"
    if ($3 ~ /^aside \//) { split($3, words, " "); path = words[2]; sum = "missing" }
    print "val\town_change\t" $1, run, $2, sum, path
  }' "$@" 2>/dev/null | sort -u | tail -n 300
}

kr_section_changes() {
  KR_SUMMED=
  kr_val now "$(date +%s)"
  kr_config_of_runtime
  kr_config_of_kubelet
  kr_config_of_plane etcd "$ETCD_MANIFEST" "$ETCD_UNIT" "$ETCD_TEXT"
  kr_config_of_plane kube-apiserver "$APISERVER_MANIFEST" "$APISERVER_UNIT" "$APISERVER_TEXT"
  kr_config_of_plane kube-controller-manager "$KCM_MANIFEST" "$KCM_UNIT" "$KCM_TEXT"
  kr_config_of_plane kube-scheduler "$SCHEDULER_MANIFEST" "$SCHEDULER_UNIT" "$SCHEDULER_TEXT"
  kr_config_of_host
  # The kubelet makes these at its first start: what is older came with the installation.
  stat -c "val${TAB}set_up$TAB%Y" "$KUBELET_PKI"/* "$KUBELET_ROOT/plugins" "$KUBELET_ROOT/plugins_registry" 2>/dev/null
  kr_out starts kr_container_starts
  kr_out networked kr_networked_pods
  kr_config_stamps
  kr_packages
  kr_available
  kr_boots
  kr_own_changes /var/lib/kuberevive/*/journal
}
