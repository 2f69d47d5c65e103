# shellcheck shell=sh
# Section held: the files that the components hold, beside those at their paths, and the use of the kernel's resources,
# beside their limits. Only a follow-up read runs this section. No content of a file is read.

# kr_held_file PROGRAM PATH HELD SHOWN: report whether SHOWN is the file that the program holds as PATH.
kr_held_file() {
  local state
  # shellcheck disable=SC3013 # every shell of a node has -ef
  if [ "$3" -ef "$4" ]; then state=same
  elif [ ! -e "$3" ]; then return 0 # closed meanwhile
  elif [ -e "$4" ]; then state=other
  else state=missing; fi
  kr_val file "$1 $state $2"
}

# kr_held_open PROGRAM PID: report its program and its open files. Logs, temporary files and the files of pods come and
# go, and a volume may hang.
kr_held_open() {
  local held_link path
  # shellcheck disable=SC2012 # the targets of links; busybox's find cannot print them
  ls -l "/proc/$2/exe" "/proc/$2/fd/" 2>/dev/null | awk -v top="/proc/$2" '
    !(at = index($0, " -> /")) { next }
    { link = substr($0, 1, at - 1); sub(/.* /, "", link); path = substr($0, at + 4); sub(/ [(]deleted[)]$/, "", path) }
    path ~ /^\/(proc|sys|dev|tmp|var\/(log|tmp))\/|^\/memfd:|\.(log|tmp)$|\/(pods|plugins|containers|ingest)\// { next }
    path ~ /\/io\.containerd\.(grpc|runtime|sandbox)|\/netns\// { next }
    !seen[path]++ && ++count <= 200 { print (link ~ /^\// ? link : top "/fd/" link), path }' |
    while read -r held_link path; do kr_held_file "$1" "$path" "$held_link" "/proc/$2/root$path"; done
}

# kr_held_mounts PROGRAM PID MANIFEST: report the volumes of a static pod. A mount keeps what was at its path when the
# container started.
kr_held_mounts() {
  local points point source
  [ -f "$3" ] || return 0
  awk '
    FILENAME ~ /mountinfo$/ { mounted[$5]; next }
    sub(/^[ -]*mountPath: */, "") { gsub(/["\047 ]/, ""); sub(/\/$/, ""); if ($0 in mounted) print }
    /^[ -]*subPath/ { print "subPath" }' "/proc/$2/mountinfo" "$3" | {
    points=$(cat)
    case $points in *subPath*) return 0 ;; esac # kr_mounted only finds the whole volume
    for point in $points; do
      source=$(kr_mounted "$3" "$point")
      [ -z "$source" ] || kr_held_file "$1" "$point" "/proc/$2/root$point" "$source"
    done
  }
}

# kr_held_gauge RESOURCE HOLDER USE LIMIT
kr_held_gauge() { case $3:$4 in :* | *: | *[!0-9:]*) ;; *) kr_val gauge "$1 $2 $3 $4" ;; esac; }

kr_held_sysctl() { cat "/proc/sys/$(printf %s "$1" | tr . /)"; }
kr_held_lines() { awk 'END { print NR }' "$@"; }

# kr_held_limits PROGRAM PID: report the limits of a process.
kr_held_limits() {
  local limits
  limits=$(awk '/^Max open files/ { print $4 }' "/proc/$2/limits")
  # shellcheck disable=SC2012 # numbers
  kr_held_gauge LimitNOFILE "$1" "$(ls "/proc/$2/fd" | kr_held_lines)" "$limits"
  kr_held_gauge vm.max_map_count "$1" "$(kr_held_lines "/proc/$2/maps")" "$(kr_held_sysctl vm.max_map_count)"
}

# kr_held_cgroups: report the cgroups above those of all pods.
kr_held_cgroups() {
  local directory
  for directory in /sys/fs/cgroup/kubepods* /sys/fs/cgroup/pids/kubepods* /sys/fs/cgroup/system.slice; do
    [ ! -f "$directory/pids.max" ] ||
      kr_held_gauge pids.max "${directory##*/}" "$(cat "$directory/pids.current")" "$(cat "$directory/pids.max")"
  done
}

# kr_held_counted SYSCTL USE
kr_held_counted() { kr_held_gauge "$1" - "$2" "$(kr_held_sysctl "$1")"; }

# kr_held_ports: report the local ports of the connections to the destination that has the most.
kr_held_ports() {
  # shellcheck disable=SC2046 # two numbers
  set -- $(kr_held_sysctl net.ipv4.ip_local_port_range)
  [ $# -eq 2 ] || return 0
  kr_held_gauge net.ipv4.ip_local_port_range - "$(cat /proc/net/tcp /proc/net/tcp6 |
    awk -v low="$(printf %04X "$1")" -v high="$(printf %04X "$2")" '
      { port = $2; sub(/.*:/, "", port) }
      $4 != "0A" && "x" port >= "x" low && "x" port <= "x" high && ++ports[$3] > most { most = ports[$3] }
      END { print most + 0 }')" "$(($2 - $1 + 1))"
}

kr_held_node() {
  local kind
  kr_held_counted fs.mount-max "$(kr_held_lines /proc/self/mountinfo)"
  kr_held_counted fs.aio-max-nr "$(kr_held_sysctl fs.aio-nr)"
  kr_held_counted kernel.pty.max "$(kr_held_sysctl kernel.pty.nr)"
  for kind in net mnt pid ipc uts cgroup; do
    kr_held_counted "user.max_${kind}_namespaces" \
      "$(readlink /proc/[0-9]*/ns/"$kind" | awk '!seen[$0]++ { count++ } END { print count + 0 }')"
  done
  kr_held_cgroups
  kr_held_ports
}

# kr_held_by PROGRAM [MANIFEST]
kr_held_by() {
  local process
  process=$(kr_own_process "$1") || return 0
  kr_held_limits "$1" "$process"
  kr_held_open "$1" "$process"
  kr_held_mounts "$1" "$process" "${2:-}"
}

# kr_held_store PROGRAM: report the store of a daemon if a mount hides it, and the pods that depend on it.
kr_held_store() {
  local hidden
  hidden=$(kr_hidden_store "$1")
  [ -n "$hidden" ] || return 0
  kr_val store "$1 $hidden"
  kr_val pods "$(kr_running_pods | tr '\n' ' ')"
}

kr_section_held() {
  local daemon
  kr_held_node
  for daemon in kubelet containerd dockerd crio; do
    kr_held_store "$daemon"
    kr_held_by "$daemon"
  done
  kr_held_by etcd "$ETCD_MANIFEST"
  kr_held_by kube-apiserver "$APISERVER_MANIFEST"
  kr_held_by kube-controller-manager "$KCM_MANIFEST"
  kr_held_by kube-scheduler "$SCHEDULER_MANIFEST"
}
