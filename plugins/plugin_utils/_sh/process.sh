# shellcheck shell=sh
# Finds the processes of this node's own kubelet, container runtime and control plane, for the probe and the steps. A
# name is not enough: a virtual cluster's control plane, an application's etcd and a kubelet in a container have the
# same names, and the kernel cuts names to 15 characters.
# A step reads /proc on each call; the probe reads all process names once (kr_processes).

KR_HEX8='[0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f]'
# The UID of a static pod is the hash of its manifest: 32 digits. Pods that the API knows have one with dashes.
KR_STATIC_UID=$KR_HEX8$KR_HEX8$KR_HEX8$KR_HEX8
KR_CONTAINER_ID=$KR_STATIC_UID$KR_STATIC_UID

# kr_processes: cache the relevant processes: /proc/PID/comm:NAME lines in KR_PROCESSES, each executable in
# KR_PROGRAM_<PID>, its cgroups in KR_CGROUP_<PID>. They are needed repeatedly, and a shell reads a file byte by byte
# and needs quadratic time to strip a prefix.
KR_PROCESSES=
kr_processes() {
  local names programs cgroups line words
  names='etcd|kube-apiserver|kube-controller|kube-scheduler|kubelet|dockerd|containerd|crio|cri-dockerd'
  names="$names|k3s|k3s-server|k3s-agent|rke2|k0s|kubelite|kubeadm"
  KR_PROCESSES=$(grep -xE "$names" /dev/null /proc/[0-9]*/comm 2>/dev/null)$NL
  programs='' cgroups=''
  for line in $KR_PROCESSES; do
    programs="$programs ${line%/comm:*}/exe" cgroups="$cgroups ${line%/comm:*}/cgroup"
  done
  [ -n "$programs" ] || return 0
  # shellcheck disable=SC2086 # lists of paths
  words=$(ls -l $programs 2>/dev/null | awk "$KR_OWN_WORDS" - $cgroups 2>/dev/null)
  # The owner of a process chooses these names, so no shell metacharacter may reach eval.
  case $words in *[!A-Za-z0-9_.:=,/@"$NL"-]*) ;; *) eval "$words" ;; esac
}
# shellcheck disable=SC2016 # fields of awk
KR_OWN_WORDS='
  function value(text) { gsub("[^A-Za-z0-9_.:=,/@-]", "_", text); return text }
  function said(name, path, text) { sub("^.*/", "", path); if (path ~ /^[0-9]+$/) print name path "=" value(text) }
  FILENAME ~ /cgroup$/ { path = substr(FILENAME, 1, length(FILENAME) - 7); groups[path] = groups[path] "," $0; next }
  { at = index($0, "/exe -> "); sub(/ [(]deleted[)]$/, "") }
  at { said("KR_PROGRAM_", substr($0, 1, at - 1), substr($0, at + 8)) }
  END { for (path in groups) said("KR_CGROUP_", path, groups[path]) }'

# kr_find_own NAME [RUNS]: set KR_PIDS to the node's own processes of that name, or fail if there are none. An own
# process is in the host's network namespace, and in a static pod or no pod. RUNS narrows the search to static pods
# ("static") or to the unit of that name.
kr_find_own() {
  local rest name all line pid
  KR_PIDS=
  rest=${1#???????????????} name=$1
  [ "$rest" = "$1" ] || name=${1%"$rest"}
  if [ -n "$KR_PROCESSES" ]; then all=$KR_PROCESSES
  else all=$(grep -xF -e "$name" /dev/null /proc/[0-9]*/comm 2>/dev/null); fi
  for line in $all; do
    [ "${line#*:}" = "$name" ] || continue
    pid=${line%/comm:*}
    pid=${pid##*/}
    if kr_is_own "$1" "$pid" "${2:-}"; then KR_PIDS="$KR_PIDS $pid"; fi
  done
  [ -n "$KR_PIDS" ]
}

# kr_own_pids NAME [RUNS]: print the PIDs that kr_find_own finds, one per line.
kr_own_pids() {
  # shellcheck disable=SC2086 # a list of pids
  ! kr_find_own "$@" || printf '%s\n' $KR_PIDS
}

# kr_own_process NAME [RUNS]: print the first PID that kr_find_own finds, or fail.
kr_own_process() {
  kr_find_own "$@" || return 1
  KR_PIDS=${KR_PIDS# }
  echo "${KR_PIDS%% *}"
}

# kr_session: print SSH_CONNECTION, or nothing. Ask the parent processes, because sudo drops the variable.
kr_session() (
  pid=$$
  while [ "${pid:-0}" -gt 1 ]; do
    ! { tr '\000' '\n' <"/proc/$pid/environ"; } 2>/dev/null | sed -n 's/^SSH_CONNECTION=//p' | grep . || break
    pid=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$pid/status" 2>/dev/null)
  done
)

# kr_is_own NAME PID RUNS: succeed if the process meets the conditions of kr_find_own.
kr_is_own() {
  # shellcheck disable=SC3013 # every shell of a node has -ef
  if ! [ "/proc/$2/ns/net" -ef /proc/self/ns/net ] || ! kr_is_called "$1" "$2"; then return 1; fi
  kr_cgroup "/proc/$2"
  # shellcheck disable=SC2254 # patterns
  case $KR_CGROUP in
    *pod${KR_STATIC_UID}[./]*) KR_HOME=static ;;
    *kubepods*)
      # If the node is itself a container in another cluster's pod, all its processes are in that pod's cgroup.
      kr_cgroup /proc/self
      case $KR_CGROUP in *kubepods*) KR_HOME=node ;; *) return 1 ;; esac ;;
    *$KR_CONTAINER_ID*) # in a container, and kubelet makes no cgroups for pods
      kr_container
      kr_home_of "$KR_CONTAINER" ;;
    */"$3.service"*) KR_HOME=unit ;;
    *) KR_HOME=node ;;
  esac
  case $KR_HOME in pod) return 1 ;; esac
  case $3 in
    '') ;;
    static) [ "$KR_HOME" = static ] ;;
    *) [ "$KR_HOME" = unit ] || [ "$KR_HOME" = container ] ;; # a unit's script may run it in a container
  esac
}

# kr_is_called NAME PID: succeed if NAME is the full base name of the process's executable or argv[0].
kr_is_called() {
  local own_word
  kr_program "$2"
  [ "${KR_PROGRAM##*/}" != "$1" ] || return 0
  own_word=$({ tr '\000' '\n' <"/proc/$2/cmdline" | head -n 1; } 2>/dev/null)
  [ "${own_word##*/}" = "$1" ]
}

# kr_program PID: set KR_PROGRAM to the path of the process's executable.
kr_program() {
  eval "KR_PROGRAM=\${KR_PROGRAM_$1:-}"
  [ -n "$KR_PROGRAM" ] || KR_PROGRAM=$(readlink "/proc/$1/exe" 2>/dev/null)
  KR_PROGRAM=${KR_PROGRAM%" (deleted)"}
}

# kr_cgroup /proc/PID: set KR_CGROUP to the process's cgroups.
kr_cgroup() {
  local own_line
  eval "KR_CGROUP=\${KR_CGROUP_${1#/proc/}:-}"
  [ -z "$KR_CGROUP" ] || return 0
  { while IFS= read -r own_line; do KR_CGROUP="$KR_CGROUP,$own_line"; done <"$1/cgroup"; } 2>/dev/null
}

# kr_container: set KR_CONTAINER to the container ID in KR_CGROUP, or fail if there is none.
kr_container() {
  local ifs
  ifs=$IFS
  IFS=,
  set -f
  for KR_CONTAINER in $KR_CGROUP; do
    # shellcheck disable=SC2254 # a pattern
    case $KR_CONTAINER in *$KR_CONTAINER_ID*) break ;; esac
  done
  set +f
  IFS=$ifs
  # shellcheck disable=SC2295 # patterns
  KR_CONTAINER=${KR_CONTAINER%"${KR_CONTAINER##*$KR_CONTAINER_ID}"} # drop the text after the ID
  # shellcheck disable=SC2295 # the same
  KR_CONTAINER=${KR_CONTAINER#"${KR_CONTAINER%$KR_CONTAINER_ID}"}
  [ "${#KR_CONTAINER}" -eq 64 ]
}

# kr_home_of CONTAINER: classify a container by kubelet's link to its log. Set KR_HOME to "static" (a static pod in
# kube-system), "pod" (another pod), or "container" (no link: not kubelet's container, or kubelet could not link).
kr_home_of() {
  local own_link
  KR_HOME=container
  for own_link in /var/log/containers/*-"$1".log; do
    [ -L "$own_link" ] || continue
    # shellcheck disable=SC2254 # a pattern
    case $(readlink "$own_link") in
      */kube-system_*_$KR_STATIC_UID/*) KR_HOME=static ;;
      *) KR_HOME=pod ;;
    esac
  done
}

# kr_find_programs: add the directories of the units' programs to PATH. An installer may keep all its programs there.
kr_find_programs() {
  local file word
  for file in /etc/systemd/system/kubelet.service /etc/systemd/system/containerd.service \
    /etc/systemd/system/etcd.service; do
    [ ! -f "$file" ] || while read -r word _; do
      case $word in ExecStart=/?*/*) word=${word#*=}; PATH=$PATH:${word%/*} ;; esac
    done <"$file"
  done
}

# kr_stray_cgroups DIR: print the cgroups (v2) of the running containers for which containerd has taken the name of a
# slice of systemd for a path. They are beside containerd's own cgroup, or within it, and not within that of their pod.
kr_stray_cgroups() {
  local stray
  for stray in "$1"/kubepods*:cri-* "$1"/*.slice/kubepods*:cri-* "$1"/*.slice/containerd.service/kubepods*:cri-*; do
    if { read -r _ <"$stray/cgroup.procs"; } 2>/dev/null; then printf '%s\n' "$stray"; fi
  done
}

# kr_socket_pid INODE: print the lowest ID of the processes that have this socket open.
kr_socket_pid() {
  kr_limit 5 ls -l /proc/[0-9]*/fd 2>/dev/null | awk -v held="-> socket:[$1]" '
    /fd:$/ { parts = split($0, part, "/"); pid = part[parts - 1] + 0 }
    index($0, held) && (!lowest || pid < lowest) { lowest = pid }
    END { if (lowest) print lowest }'
}

# kr_port_socket tcp|udp PORT [ADDRESS]: print the inode of the socket that is bound to the port. With an ADDRESS, in
# the hexadecimal form of /proc/net, a socket at another single address does not count.
kr_port_socket() {
  cat "/proc/net/$1" "/proc/net/${1}6" 2>/dev/null |
    awk -v protocol="$1" -v port="$(printf %04X "$2")" -v own="${3:-}" '
    { split($2, at, ":"); sub(/^0000000000000000FFFF0000/, "", at[1]) }
    at[2] "" != port "" || protocol == "tcp" && $4 != "0A" { next }
    !found && (own == "" || at[1] "" == own "" || at[1] ~ /^0+$/) { found = 1; print $10 }'
}

# kr_lock_pid FILE: print the process that locks the file, from /proc/locks: waiters have the file open, too.
kr_lock_pid() {
  local inode lockers pid descriptor
  inode=$(stat -L -c :%i "$1" 2>/dev/null) || return 0
  lockers=$(awk -v file="$inode" '
    $2 != "->" && substr($6, length($6) - length(file) + 1) == file { print $5 }' /proc/locks 2>/dev/null)
  for pid in $lockers; do
    for descriptor in "/proc/$pid/fd"/*; do
      # shellcheck disable=SC3013 # every shell of a node has -ef
      if [ "$descriptor" -ef "$1" ]; then echo "$pid"; return 0; fi
    done
  done
}
