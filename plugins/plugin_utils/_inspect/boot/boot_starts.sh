# shellcheck shell=sh
# Part of section boot: what the kubelet, the container runtime, sshd and load balancers will start with. A program only
# runs with arguments with which it tests its configuration and ends.

# kr_boot_is_binary PATH: succeed if the file is a compiled program. A script might do anything with --version.
kr_boot_is_binary() { [ -x "$1" ] && head -c 4 "$1" | grep -q ELF; }

# kr_boot_runs NAME PROGRAM COMMAND…: test a compiled program with the command. Report a file that is no program at all.
kr_boot_runs() {
  local name
  [ -s "$2" ] && [ -x "$2" ] || return 0
  case $(head -c 4 "$2" | tr -d '\000') in
    ?ELF) name=$1; shift 2; kr_boot_test "$name" "$@" ;;
    '#!'*) ;;
    *) kr_text "test.$1" 'exec format error' 126 ;;
  esac
}

# kr_boot_is_new PATH: succeed if the file has changed since the boot. An older program has run since then.
kr_boot_is_new() { [ -f "$1" ] && [ "$(stat -L -c %Z "$1")" -ge "${KR_BOOTED:-0}" ]; }

# kr_boot_flags KEY UNIT TEXT: report the flags in the text, without secrets.
kr_boot_flags() { kr_unit_flags "$2" "$3" | sed -n "s/^val${TAB}flag$TAB/val$TAB$1$TAB/p"; }

# kr_boot_command UNIT PROGRAM: report the flags of the process and of its next start. Set KR_NEXT to the latter.
# Sets KR_NEXT_PROGRAM to the program of that start, and KR_UNIT_PID to the process.
kr_boot_command() {
  local command before source form
  command=$(kr_unit "$1")
  KR_NEXT_PROGRAM=${command%%"$NL"*} KR_UNIT_PID=$(kr_own_process "$2")
  KR_NEXT=$(printf '%s\n' "$command" | kr_words)
  before=$(kr_process "$2" | kr_words)
  if [ -n "$KR_UNIT_PID" ]; then
    kr_newest "$KR_UNIT_PID"
    kr_program "$KR_UNIT_PID"
    kr_val process "$1 $KR_SINCE $KR_UNIT_PID $KR_PROGRAM"
  fi
  kr_boot_need "$1" program "$KR_NEXT_PROGRAM"
  KR_NEXT_PROGRAM=$KR_FOUND_AT
  for source in $(kr_unit_sources "$1"); do
    kr_val "files.$1" "$source"
    case $source in /etc/systemd/* | */systemd/system/*) form=unit ;; *) form="env" ;; esac
    kr_guarded "$source" "$form"
    KR_DATED=$KR_DATED$NL$source
  done
  [ "${KR_NEXT_PROGRAM##*/}" = "$2" ] || return 0 # a wrapper has flags of its own
  case $KR_NEXT in *-*) kr_boot_flags "next.$1" "$1" "$KR_NEXT" ;; esac
  if [ "$KR_NEXT" = "$before" ]; then kr_val same_flags "$1"; else kr_boot_flags "now.$1" "$1" "$before"; fi
  # shellcheck disable=SC3013 # every shell of a node has -ef
  [ "$KR_NEXT" != "$before" ] || [ ! "/proc/$KR_UNIT_PID/exe" -ef "$KR_NEXT_PROGRAM" ] || return 0
  # These programs parse all flags before they print their version. It must come first, and nothing may cancel it.
  case $2:$command in
    kube*:*-version*) command= ;;
    kube*:*"$NL"*) command=${command#*"$NL"} ;;
    *) command= ;;
  esac
  # shellcheck disable=SC2016 # for the inner shell
  kr_boot_runs "$1" "$KR_NEXT_PROGRAM" \
    sh -c 'printf "%s\n" "$2" | xargs "$1" --version' sh "$KR_NEXT_PROGRAM" "$command"
}

# kr_boot_gates PROGRAM: let the kubelet judge the feature gates of its next start. It does that first, and then ends,
# because its configuration file cannot exist.
kr_boot_gates() {
  local gates
  kr_pick "$KUBELET_TEXT" feature-gates
  gates=$(printf '%s\n' "$KUBELET_SETTINGS" | sed -n 's/^featureGates\.\([A-Za-z0-9]*=[tf][a-z]*\)$/\1,/p' | tr -d '\n')
  gates=$gates$KR_PICK
  [ -z "$gates" ] || kr_boot_test gates "$1" --config=/dev/null/none "--feature-gates=${gates%,}"
}

kr_boot_kubelet_file() {
  [ -n "$1" ] || return 0
  kr_val kubelet_config "$1"
  kr_guarded "$1" config-lines
  KR_DATED=$KR_DATED$NL$1
}

kr_boot_manifest() { kr_boot_need kubelet manifest "$1"; }

# kr_boot_kubelet: report the next kubelet's command, its configuration, and the files that both name.
kr_boot_kubelet() {
  local program provider flag option
  [ -n "$KUBELET_TEXT" ] || return 0
  kr_boot_command kubelet kubelet
  program=$KR_NEXT_PROGRAM
  [ "${KR_NEXT_PROGRAM##*/}" != kubelet ] || KUBELET_TEXT=$KR_NEXT
  kr_pick "$KUBELET_TEXT" config
  KUBELET_CONFIG=$KR_PICK
  kr_settings
  kr_boot_kubelet_file "$KUBELET_CONFIG"
  provider=image-credential-provider
  for flag in config kubeconfig config-dir "$provider-config" "$provider-bin-dir"; do
    kr_pick "$KUBELET_TEXT" "$flag"
    kr_boot_need kubelet "--$flag" "$KR_PICK"
    if [ "$flag" = config-dir ] && [ -n "$KR_PICK" ]; then
      kr_boot_each "$(kr_limit 3 find -L "$KR_PICK" -type f -name '*.conf' | kr_sort)" kr_boot_kubelet_file
    fi
  done
  for option in staticPodPath:pod-manifest-path resolvConf:resolv-conf tlsCertFile:tls-cert-file \
    tlsPrivateKeyFile:tls-private-key-file authentication.x509.clientCAFile:client-ca-file; do
    kr_setting "${option%:*}" "${option#*:}"
    kr_boot_need kubelet "${option%:*}" "$KR_PICK"
  done
  kr_pick "$KUBELET_TEXT" "$provider-config"
  kr_boot_read_once kubelet "$KR_PICK"
  kr_boot_each "$KR_POD_FILES" kr_boot_manifest
  kr_boot_rows cpu_policy policyName "$KUBELET_ROOT/cpu_manager_state"
  kr_boot_need kubelet program mount
  [ -e /run/systemd/container ] || kr_boot_need kubelet program modprobe
  kr_boot_need kubelet data "$KUBELET_ROOT"
  kr_boot_need kubelet data "$KUBELET_PKI"
  case $KUBELET_SETTINGS$KUBELET_TEXT in
    *eature*ates*) ! kr_boot_is_binary "$program" || kr_boot_gates "$program" ;;
  esac
}

# kr_boot_helper NAME OPTION: report a program that the runtime starts, and whether it runs.
kr_boot_helper() {
  kr_boot_need "$KR_RUNTIME_UNIT" program "$1"
  ! kr_boot_is_new "$KR_FOUND_AT" || kr_boot_runs "$1" "$KR_FOUND_AT" "$KR_FOUND_AT" "$2"
}

# Print the settings of containerd that decide whether pods start, with lists as words. Registries may have passwords.
# guard:            kr_boot_settings <FILE
# leaves the node:  sandbox_image = "registry.k8s.io/pause:3.9"
# stays:            [plugins.cri.registry.configs.a.auth]\npassword = "hunter2"
# stays:            [plugins.cri.registry.mirrors.a]\nendpoint = ["https://me:hunter2@mirror"]
kr_boot_settings() {
  local keys
  keys='root|state|grpc\.address|(disabled|required)_plugins|sandbox(_image)?|snapshotter|default_runtime_name'
  keys="$keys|runtime_type|binaryname|systemd_?cgroup|bin_dirs?|conf_dir|registry\\.config_path|endpoint"
  sed "/^ *[a-z_]* = \[/{s/[]['\",]/ /g; s/= *\(.*[^ ]\) */= \"\1\"/;}" | awk "$KR_TOML" |
    grep -E "^([^=]*\.)?($keys)=" | sed 's/endpoint=..*/endpoint=set/'
}

# kr_boot_store: report where containerd keeps its data now and after the boot. Set KR_SNAPSHOTS to the snapshots'
# prefix.
kr_boot_store() {
  kr_lookup "$KR_RUNTIME_DUMP" root
  kr_pick "$KR_NEXT" root "$KR_PICK"
  KR_SNAPSHOTS=$KR_PICK/io.containerd.snapshotter.v1
  kr_boot_need containerd root "$KR_PICK/io.containerd.metadata.v1.bolt/meta.db"
  [ -n "$KR_UNIT_PID" ] || return 0
  # shellcheck disable=SC2012 # the targets of links
  kr_val runtime_root "$(ls -l "/proc/$KR_UNIT_PID/fd" | sed -n 's,.* -> \(.*\)/io[.a-z1]*bolt/meta.db$,\1,p')"
}

# kr_boot_imports FILE: print the patterns of the files that containerd's configuration imports, except its conf.d.
kr_boot_imports() {
  [ -f "$1" ] || return 0
  awk '/^[ \t]*imports[ \t]*=/ { is_list = 1 } is_list { sub(/#.*/, ""); print } /]/ { is_list = 0 }' "$1" |
    grep -oE "[\"'][^\"', ]+[\"']" | tr -d "\"'" | sed "s,^[^/],${1%/*}/&," | grep -vxF "${1%/*}/conf.d/*.toml"
}

# kr_boot_containerd PROGRAM: report the configuration as the program on disk merges it, and what that names.
# Sets KR_RUNTIME_DUMP to these settings.
kr_boot_containerd() {
  local file own
  kr_pick "$KR_NEXT" config
  kr_boot_need containerd --config "$KR_PICK"
  set -- "$1" "${KR_PICK:-/etc/containerd/config.toml}"
  for file in "$2" "${2%/*}"/conf.d/*.toml $(kr_boot_imports "$2"); do
    kr_val runtime_config "$file"
    kr_guarded "$file" toml
    KR_DATED=$KR_DATED$NL$file
  done
  kr_boot_is_binary "$1" || return 0
  KR_RUNTIME_DUMP=$(kr_limit 15 "$1" --config "$2" config dump </dev/null) ||
    { kr_boot_test runtime_config "$1" --config "$2" config dump; return 0; }
  kr_out runtime_defaults kr_limit 15 "$1" config default
  KR_RUNTIME_DUMP=$(printf '%s\n' "$KR_RUNTIME_DUMP" | kr_boot_settings)
  kr_text runtime_settings "$KR_RUNTIME_DUMP"
  kr_boot_store
  KR_BOOT_PATH="$(tr '\000' '\n' <"/proc/$KR_UNIT_PID/environ" | sed -n '/^PATH=/{s///; s/:/ /g; p;}') ${1%/*}"
  kr_boot_each "$(printf '%s\n' "$KR_RUNTIME_DUMP" |
    sed -n -e "s,.*snapshotter=\(..*\),$KR_SNAPSHOTS.\1/metadata.db,p" \
    -e 's/.*runtime_type=.*\.\([a-z0-9-]*\)\.\(v[0-9]*\)$/containerd-shim-\1-\2/p')" kr_boot_path
  own=$(printf '%s\n' "$KR_RUNTIME_DUMP" | awk -F = '
    $1 ~ /\.default_runtime_name$/ { chosen = tolower($2) }
    sub(/.*\.runtimes\./, "", $1) && sub(/\.options\.binaryname$/, "", $1) { program[$1] = $2 }
    END { print program[chosen == "" ? "runc" : chosen] }')
  kr_boot_helper "${own:-runc}" --version
  kr_boot_helper containerd-shim-runc-v2 -v
  KR_CNI_BIN=$(printf '%s\n' "$KR_RUNTIME_DUMP" | sed -n 's/.*\.cni\.bin_dirs\{0,1\}=\([^ ][^ ]*\).*/\1/p' | head -n 1)
  kr_boot_need containerd conf_dir "$(printf '%s\n' "$KR_RUNTIME_DUMP" | sed -n 's/.*\.cni\.conf_dir=//p')"
}

# kr_boot_cni_versions PLUGIN: report the version of the CNI file and those that the plugin supports. If the file has a
# list of versions, the runtime chooses one.
kr_boot_cni_versions() {
  local own said
  kr_boot_is_binary "$1" && ! grep -q '"cniVersions"' "$KR_CNI_FILE" || return 0
  own=$(tr -d ' \t\r\n' <"$KR_CNI_FILE" | grep -o '"cniVersion":"[0-9.]*"' | head -n 1 | cut -d '"' -f 4)
  said=$(kr_limit 10 env CNI_COMMAND=VERSION "$1" </dev/null 2>/dev/null | tr -d ' \t\n"' |
    sed -n 's/.*supportedVersions:\[\([0-9.,]*\)\].*/\1/p')
  [ -z "$own" ] || [ -z "$said" ] || kr_val cni_versions "$own $said ${1##*/}"
}

# kr_boot_plugins DIRECTORY: report the programs that the first CNI file names, and whether each runs.
kr_boot_plugins() {
  local plugin
  kr_cni_configs
  [ -n "$KR_CNI_FILE" ] && [ -n "$1" ] || return 0
  kr_boot_need cni file "$KR_CNI_FILE"
  kr_guarded "$KR_CNI_FILE" foreign
  for plugin in loopback $(grep -oE '"type" *: *"[a-z-]+"' "$KR_CNI_FILE" | cut -d '"' -f 4 | sort -u); do
    kr_boot_need cni program "$1/$plugin"
    ! kr_boot_is_new "$KR_FOUND_AT" || kr_boot_runs "$KR_FOUND_AT" "$KR_FOUND_AT" env CNI_COMMAND=VERSION "$KR_FOUND_AT"
    ! kr_boot_is_new "$KR_CNI_FILE" || kr_boot_cni_versions "$1/$plugin"
  done
}

# kr_boot_running TASKS <LIST: print the images of the containers in ctr's list that have a task.
kr_boot_running() {
  KR_TASKS=$1 awk 'NR > 1 && index(ENVIRON["KR_TASKS"], $1) && !seen[$2]++ { print $2 }'
}

# kr_boot_images: report the images that the node has, and those of its running containers: of kube-system, and of
# other namespaces. For each registry of an image that seems to be gone, report whether its name resolves.
kr_boot_images() {
  local label others present tasks used seen name
  label=io.kubernetes.pod.namespace others=''
  case $KR_RUNTIME in
    containerd)
      set -- kr_limit 10 ctr -a "$KR_SOCKET" -n k8s.io
      present=$("$@" images ls -q) && tasks=$("$@" tasks ls -q) || return 0
      used=$("$@" containers ls "labels.\"$label\"==kube-system" | kr_boot_running "$tasks")
      others=$("$@" containers ls "labels.\"$label\"!=kube-system" | kr_boot_running "$tasks") ;;
    docker)
      kr_find_own dockerd || return 0 # a question would start it
      present=$(kr_limit 10 docker images --digests --format '{{.Repository}}:{{.Tag}} {{.Repository}}@{{.Digest}}') ||
        return 0
      used=$(kr_limit 10 docker ps --filter "label=$label=kube-system" --format '{{.Image}}' | grep / | sort -u) ;;
    *)
      present=$(kr_limit 10 crictl -r "unix://$KR_SOCKET" images --digests --no-trunc) || return 0
      used='' present=$(printf '%s\n' "$present" | awk 'NR > 1 { print $1 ":" $2, $1 "@" $3 }') ;;
  esac
  printf '%s\n' "$present" | kr_blob images
  kr_text used_images "$used"
  kr_text workload_images "$others"
  seen=' ' present=" $(printf '%s\n' "$present" | tr '\n' ' ')"
  for name in $used $others $(printf '%s\n' "$KR_RUNTIME_DUMP" | sed -n 's/.*\.sandbox\(_image\)\{0,1\}=//p') \
    $(kr_boot_on "$KR_POD_FILES" sed -n "s/^[ -]*image: *[\"']\{0,1\}\([^\"' ]*\).*/\1/p" /dev/null); do
    case $present in *" $name "* | *" docker.io/$name "* | *" docker.io/library/$name "*) continue ;; esac
    case ${name%%/*} in "$name") name=docker.io ;; *[.:]* | localhost) name=${name%%[:/]*} ;; *) name=docker.io ;; esac
    case $seen in *" $name "*) continue ;; esac
    seen="$seen$name "
    # shellcheck disable=SC2030 # only for this lookup
    (export RES_OPTIONS='timeout:1 attempts:2'; kr_limit 3 getent ahosts "$name" >/dev/null) ||
      kr_val unresolved "$name"
  done
}

# kr_boot_read_once PROGRAM PATH…: report when the running program started, and the files that it only read then.
# Leave out a file that an update has brought: it has worked elsewhere.
kr_boot_read_once() {
  local reader file
  kr_since "$1" || return 0
  reader="$1 $KR_SINCE"
  shift
  for file in "$@"; do
    [ -e "$file" ] || continue
    if kr_boot_is_new "$file" && kr_boot_is_packaged "$file"; then continue; fi
    kr_val read_once "$reader $file"
    KR_DATED=$KR_DATED$NL$file
  done
}

# kr_boot_component PROGRAM TEXT MANIFEST: report the configuration files that the flags in TEXT name. Certificates,
# kubeconfigs and the encryption configuration have checks of their own.
kr_boot_component() {
  local named
  kr_pick "$2" config-file
  named=$KR_PICK$NL$(kr_needs_files "$@" |
    sed -n "/ca-\{0,1\}file|/d; /-authority|/d; s/^val${TAB}named_file${TAB}[^|]*|[^|]*|//p")
  # shellcheck disable=SC2086 # a list of paths
  kr_boot_read_once "$1" $named
  if [ -f "$3" ] && kr_since "$1"; then
    kr_val manifest "$1 $KR_SINCE $3"
    KR_DATED=$KR_DATED$NL$3
  fi
}

kr_boot_runtime() {
  local parts
  KR_CNI_BIN='' KR_RUNTIME_DUMP=''
  case $KR_RUNTIME in
    containerd) kr_boot_command containerd containerd; kr_boot_containerd "$KR_NEXT_PROGRAM" ;;
    crio)
      kr_boot_command crio crio
      kr_pick "$KR_NEXT" config-dir /etc/crio/crio.conf.d
      parts=$KR_PICK
      kr_pick "$KR_NEXT" config /etc/crio/crio.conf
      kr_boot_read_once crio "$KR_PICK" "$parts" "$parts"/* /etc/containers/storage.conf ;;
    docker)
      kr_boot_command docker dockerd
      kr_pick "$KR_NEXT" config-file /etc/docker/daemon.json
      kr_boot_read_once dockerd "$KR_PICK"
      kr_boot_need docker data /var/lib/docker
      kr_lookup "$(kr_yaml /etc/docker/daemon.json)" data-root
      kr_boot_need docker data "$KR_PICK" ;;
    *) return 0 ;;
  esac
  ! kr_boot_is_binary "$KR_NEXT_PROGRAM" ||
    kr_val runtime_version "$(kr_limit 5 "$KR_NEXT_PROGRAM" --version </dev/null |
      grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1)"
  kr_boot_plugins "$KR_CNI_BIN"
  kr_boot_images
}

# kr_boot_tested UNIT PROGRAM OPTIONS: set KR_TESTED to the unit's program, and KR_OPTIONS to those of its arguments
# that the pattern OPTIONS names, in their order and each with its value. Other arguments might write a file.
kr_boot_tested() {
  local command
  command=$(kr_unit "$1")
  KR_TESTED=${command%%"$NL"*} KR_OPTIONS=''
  [ "${KR_TESTED##*/}" = "$2" ] || { KR_TESTED=$(command -v "$2") || KR_TESTED=$2; return 0; }
  # A variable may have several arguments.
  KR_OPTIONS=$(printf '%s\n' "$command" | sed '1d; /^[^-]/s/.*/"&"/' | xargs printf '%s\n' | awk -v own="^($3)" '
    has_value || has_ended { print; has_value = 0; next }
    $0 == "--" { has_ended = 1; print }
    $0 ~ own { print; has_value = $0 ~ own "$" }')
}

# Print as a row the first line that sshd has complained of. Except after Match, later words may be a password.
# guard:            echo "FILE line 1: Bad" | awk "$KR_BOOT_SSHD_LINE"
# leaves the node:  Match Groups sftponly
# stays:            ForceComand login hunter2
# stays:            SetEnvv TOKEN=hunter2
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_SSHD_LINE='
  $1 ~ /^\// && $2 == "line" {
    file = $1; sub(/:$/, "", file); number = $3 + 0
    for (n = 0; n < number; n++) if ((getline <file) < 1) exit
    sub(/\r$/, ""); $1 = $1
    if (tolower($1) != "match") { has_more = NF > 2; has_more += sub(/=.*/, "", $2); $0 = $1 " " $2 }
    printf "%s\t%d\t%s%s\n", file, number, $0, has_more ? " ..." : ""
    exit
  }'

# kr_boot_sshd: report whether sshd accepts its configuration, where it would listen, and when it last read its files.
kr_boot_sshd() {
  local own said source
  kr_have sshd || return 0
  KR_LOGIN_USER=${SUDO_USER:-${USER:-root}} own=sshd
  [ -z "$(kr_unit_files ssh)" ] || own=ssh
  kr_boot_tested "$own" sshd '-[cfhop]'
  # shellcheck disable=SC2046 # two addresses, each with its port
  set -- $(kr_session)
  set -- "$KR_TESTED" -T -C "user=$KR_LOGIN_USER,host=${1:-::1},addr=${1:-::1},laddr=${3:-::1},lport=${4:-22}"
  if ! said=$(kr_boot_on "$KR_OPTIONS" kr_limit 15 "$@" -ddd 2>&1 </dev/null); then
    kr_boot_on "$KR_OPTIONS" kr_boot_test sshd "$@"
    kr_text rows.sshd "$(printf '%s\n' "$said" | awk "$KR_BOOT_SSHD_LINE")"
    return 0
  fi
  kr_text login "$(printf '%s\n' "$said" | grep '^listenaddress ')"
  kr_boot_files "$(printf '%s\n' "$said" | sed -n 's/^pidfile //p')"
  [ -z "$KR_FILES" ] || kr_val sshd_pid_file "${KR_FILES#"$NL"}"
  for source in $(kr_unit_sources "$own") $(printf '%s\n' "$said" | tr -d '\r' |
    sed -n 's/^debug2: load_server_config: filename //p'); do
    kr_val files.sshd "$source"
    KR_DATED=$KR_DATED$NL$source
    # A directory changes when it loses a file.
    [ -d "$source.d" ] || continue
    kr_val files.sshd "$source.d"
    KR_DATED=$KR_DATED$NL$source.d
  done
  kr_boot_each "$(printf '%s\n' "$said" | sed -n 's/^authorizedkeysfile //p')" kr_boot_keys
}

# kr_boot_keys PATTERN: report the file with authorized keys that the pattern means for the user of this login.
kr_boot_keys() {
  local account file
  account=$(kr_limit 5 getent passwd "$KR_LOGIN_USER") || return 0
  file=$(printf '%s\n' "$account" | KR_FILE=$1 awk -F : '{
    file = ENVIRON["KR_FILE"]; gsub(/%h/, $6, file); gsub(/%u/, $1, file); gsub(/%U/, $3, file)
    print (file ~ /^\// ? "" : $6 "/") file }')
  kr_boot_need sshd keys "$file"
}

# kr_boot_haproxy: let haproxy test its files, which may use the variables of its unit.
kr_boot_haproxy() (
  kr_boot_tested haproxy haproxy '-[CLf]'
  IFS=$NL
  set -f
  for word in $(kr_boot_on "$(kr_unit_files haproxy)" awk "$KR_UNIT"'
    END { for (name in env) if (name !~ /^(PATH|IFS|NL|KR_.*)$/) print "=" name "=" env[name] }' /dev/null); do
    case $word in =*) export "${word#=}" ;; esac
  done
  kr_boot_on "${KR_OPTIONS:--f$NL/etc/haproxy/haproxy.cfg}" kr_boot_test haproxy "$KR_TESTED" -c
)

# kr_boot_keepalived: report the errors of keepalived, except those with which it works, and the age of its files.
# Its status tells too little: it is 0 without a file, and 5 or 6 for a harmless remark.
kr_boot_keepalived() {
  local said config pid
  kr_boot_tested keepalived keepalived '-[fi]|--use-file|--config-id'
  said=$(kr_boot_on "$KR_OPTIONS" kr_limit 15 "$KR_TESTED" --config-test 2>&1 </dev/null)
  set -- "$?"
  said=$(printf '%s\n' "$said" | grep -vE 'Truncating auth_pass|SECURITY VIOLATION|Unsafe permissions|WARNING')
  kr_text test.keepalived "$(printf '%s\n' "$said" | head -n 8 | kr_redact 400)" "$1"
  config=$(printf '%s\n' "$KR_OPTIONS" |
    sed -n '/^\(-f\|--use-file\)$/{n;p;}; s/^\(-f\|--use-file=\)\//\//p' | tail -n 1)
  config=${config:-/etc/keepalived/keepalived.conf}
  kr_boot_rows keepalived '^include ' "$config" "${config%/*}"/*.conf "${config%/*}"/*.d/*
  pid=$(kr_own_process keepalived)
  [ -z "$pid" ] || { kr_newest "$pid"; kr_val process "keepalived $KR_SINCE $pid $KR_TESTED"; }
}

# kr_boot_balancers: report whether the running load balancers accept their configuration.
kr_boot_balancers() {
  local balancer
  for balancer in haproxy keepalived; do
    kr_systemd_unit "$balancer"
    case $KR_SAID in *ActiveState=active*) "kr_boot_$balancer" ;; esac
  done
}

# Print the libraries that the output of ldd calls missing or damaged, each after its program.
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_UNLOADED='
  /^\/.*:$/ { program = substr($0, 1, length($0) - 1) }
  $2 $3 $4 == "=>notfound" { print "val\tlost_library\t" program " " $1 }
  sub(/.*error while loading shared libraries: /, "") && sub(/: .*/, "") { print "val\tlost_library\t" program " " $0 }'

# kr_boot_libraries: report the libraries that systemd, sshd or a component has loaded, or would, and that are gone.
kr_boot_libraries() {
  kr_have ldd || return 0
  kr_boot_on "/sbin/init$NL$(command -v sshd)$KR_STARTED" kr_limit 10 ldd 2>&1 | awk "$KR_BOOT_UNLOADED"
}

kr_boot_starts() {
  local pair
  kr_boot_kubelet
  kr_boot_runtime
  for pair in "etcd:$ETCD_UNIT" "kube-apiserver:$APISERVER_UNIT" "kube-controller-manager:$KCM_UNIT" \
    "kube-scheduler:$SCHEDULER_UNIT"; do
    [ -z "${pair#*:}" ] || kr_boot_command "${pair#*:}" "${pair%%:*}"
  done
  kr_boot_component etcd "$ETCD_TEXT" "$ETCD_MANIFEST"
  kr_boot_component kube-apiserver "$APISERVER_TEXT" "$APISERVER_MANIFEST"
  kr_boot_component kube-controller-manager "$KCM_TEXT" "$KCM_MANIFEST"
  kr_boot_component kube-scheduler "$SCHEDULER_TEXT" "$SCHEDULER_MANIFEST"
  kr_pick "$ETCD_TEXT" data-dir
  kr_boot_need etcd data "$KR_PICK"
  [ -z "$APISERVER_TEXT" ] || kr_boot_need kube-apiserver data "$KR_PKI"
  kr_boot_sshd
  kr_boot_balancers
  kr_boot_libraries
}
