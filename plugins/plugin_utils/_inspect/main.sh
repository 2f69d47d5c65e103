# shellcheck shell=sh
# Run discovery and the sections, each under its own time limit, so that a hung one costs no more than that (see
# docs/development/architecture.md).

# kr_descend TOP PIDS: print the descendants of TOP, except PIDS and theirs. A process may end during the listing: cat
# then carries on, whereas awk would stop at the missing file.
kr_descend() {
  cat /proc/[0-9]*/stat | awk -v top="$1" -v spared=" $2 " '
    { pid = $1; sub(/^.*\) /, ""); parent[pid] = $2 }
    function under(p) {
      while (p in parent && p > 1 && !index(spared, " " p " ")) { p = parent[p]; if (p == top) return 1 }
      return 0
    }
    END { for (p in parent) if (under(p)) print p }'
}

# kr_runs PID: wait for the process. Fail once it has ended (status in KR_ENDED). If a signal interrupts the wait, count
# it in KR_TICK and succeed.
kr_runs() {
  wait "$1"
  KR_ENDED=$?
  [ "$KR_ENDED" -gt 128 ] && kill -0 "$1" 2>/dev/null && KR_TICK=$((KR_TICK + 1))
}

# kr_section NAME SECONDS TICKER_PID: run one section under a time limit, then stat its files (kr_stats). If the section
# finds the API server hung, pass KR_SILENT on, so that later sections do not wait for it again.
KR_SILENT=
kr_section() {
  local deadline late pid
  deadline=$2 late='' KR_TICK=0
  echo "$KR_EDGE section $1"
  { "kr_section_$1"; kr_stats; echo "$KR_EDGE done"; [ -z "$KR_SILENT" ] || exit 9; } & pid=$!
  while kr_runs "$pid"; do
    [ "$KR_TICK" -ge "$deadline" ] || continue
    # shellcheck disable=SC2046 # a list of pids
    kill -9 $(kr_descend "$KR_WORKER" "$3") 2>/dev/null
    [ -z "$late" ] || break # give up on a process that cannot be killed, because it waits for a disk
    late=1 deadline=$((deadline + 2))
  done
  [ "$KR_ENDED" -ne 9 ] || KR_SILENT=yes
  [ -z "$late" ] || printf '\n%s late %s\n' "$KR_EDGE" "$2"
}

# kr_for_several: fetch once what several of the requested sections need.
kr_for_several() {
  case " $KR_SECTIONS" in *" host:"* | *" runtime:"* | *" kubelet:"*) kr_systemd ;; esac
  case " $KR_SECTIONS" in *" kubelet:"* | *" etcd:"* | *" apiserver:"*) kr_awk_lines ;; esac
  case " $KR_SECTIONS" in
    *" rbac:"*" controllers:"*)
      if [ -n "$APISERVER_TEXT" ] && [ -f "$KR_ADMIN_CONF" ]; then kr_user "$KR_ADMIN_CONF"; fi ;;
  esac
}

# kr_work PARENT_PID: run discovery and the sections. This has its own process, because even testing a file can hang. $$
# is not a subshell's pid, and only a trapped signal ends the wait for a stuck child: hence /proc/self and the ticker.
kr_work() {
  local ticker has_kubelet section
  trap : USR1
  trap 'KR_TICK=-1' WINCH # from kr_progress; kr_runs counts every signal
  read -r KR_WORKER _ </proc/self/stat
  ( trap - USR1; while sleep 1; do kill -USR1 "$KR_WORKER" "$1" || exit 0; done ) >/dev/null & ticker=$!
  kr_discover
  kr_distribution
  [ -n "$KR_DISTRO" ] || kr_for_several
  kr_roles
  if [ -n "$KUBELET_TEXT" ] || [ -e "$KUBELET_ROOT" ]; then has_kubelet=yes; else has_kubelet=no; fi
  kill -USR2 "$1"
  echo "$KR_EDGE kubelet $has_kubelet"
  echo "$KR_EDGE runs$KR_RUNS"
  # Skip all sections on another distribution's node: they assume kubeadm's layout.
  [ -z "$KR_DISTRO" ] || { echo "$KR_EDGE distribution $KR_DISTRO"; KR_SECTIONS=; }
  for section in $KR_SECTIONS; do kr_section "${section%:*}" "${section#*:}" "$ticker"; done
  kill "$ticker"
}

# kr_lacks: print the essential tools that are missing. Without them, files would wrongly look empty or absent.
kr_lacks() {
  local tool
  for tool in awk base64 cat cut date grep head ls readlink sed sha256sum sort stat tail tr; do
    kr_have "$tool" || printf ' %s' "$tool"
  done
}

kr_main() {
  local own_pid missing pid hanging
  own_pid=''
  trap : USR1
  trap 'KR_IS_DISCOVERED=1' USR2
  read -r own_pid _ </proc/self/stat
  KR_IS_DISCOVERED='' KR_TICK=0
  echo "@kuberevive 2 $KR_EDGE"
  echo "$KR_EDGE uid $(id -u)"
  missing=$(kr_lacks)
  if [ -n "$missing" ]; then printf '%s lacks%s\n%s end\n' "$KR_EDGE" "$missing" "$KR_EDGE"; return; fi
  kr_work "$own_pid" & pid=$!
  while kr_runs "$pid"; do
    [ -z "$KR_IS_DISCOVERED" ] && [ "$KR_TICK" -ge "$KR_DISCOVERY" ] || continue
    # shellcheck disable=SC2046 # a list of pids
    kill -9 $(kr_descend "$own_pid" "") 2>/dev/null
    kr_mounts_silent "$(awk "$KR_REMOTE" /proc/mounts)"
    hanging=$(printf '%s\n' "$KR_SILENT_MOUNTS" | awk 'NF == 3 && ++n <= 3 { printf " %s", $1 }')
    printf '\n%s stuck %s%s\n' "$KR_EDGE" "$KR_DISCOVERY" "$hanging"
    break
  done
  echo "$KR_EDGE end"
}

# kr_relay_progress: copy progress line by line, so that the controller sees it at once.
kr_relay_progress() {
  local line
  while read -r line && [ "$line" != @end ]; do echo "$line"; done
}

# The relays quit at the end marks, and no child has the channel's stderr, so that a stuck one cannot keep it open
# (exec, for a redirection of the function alone would leave a copy of it with every child).
{
  ( exec 2>/dev/null </dev/null 8>&1 >&3 3>&-; kr_main; echo @end >&8 ) | { exec >&2 3>&-; kr_relay_progress; }
} 3>&1 | sed "/^$KR_EDGE end\$/q"
