# shellcheck shell=sh
# Run discovery and the sections, each under its own time limit, so that a hung one costs no more than that (see
# docs/architecture.md).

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

# kr_section NAME SECONDS: run one section under a time limit, then stat its files (kr_stats). If the section finds the
# API server hung, pass KR_SILENT on, so that later sections do not wait for it again.
KR_SILENT=
kr_section() {
  kr_until=$2 kr_late='' KR_TICK=0
  echo "$KR_EDGE section $1"
  { "kr_section_$1"; kr_stats; echo "$KR_EDGE done"; [ -z "$KR_SILENT" ] || exit 9; } & kr_pid=$!
  while kr_runs "$kr_pid"; do
    [ "$KR_TICK" -ge "$kr_until" ] || continue
    # shellcheck disable=SC2046 # a list of pids
    kill -9 $(kr_descend "$kr_me" "$kr_ticker") 2>/dev/null
    [ -z "$kr_late" ] || break # give up on a process that cannot be killed, because it waits for a disk
    kr_late=1 kr_until=$((kr_until + 2))
  done
  [ "$KR_ENDED" -ne 9 ] || KR_SILENT=yes
  [ -z "$kr_late" ] || printf '\n%s late %s\n' "$KR_EDGE" "$2"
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

# kr_work: run discovery and the sections. This has its own process, because even testing a file can hang. $$ is not a
# subshell's pid, and only a trapped signal ends the wait for a stuck child: hence /proc/self and the ticker.
kr_work() {
  trap : USR1
  trap 'KR_TICK=-1' WINCH # from kr_progress; kr_runs counts every signal
  read -r kr_me _ </proc/self/stat
  KR_WORKER=$kr_me
  ( trap - USR1; while sleep 1; do kill -USR1 "$kr_me" "$kr_top" || exit 0; done ) >/dev/null & kr_ticker=$!
  kr_discover
  kr_distribution
  [ -n "$KR_DISTRO" ] || kr_for_several
  kr_roles
  if [ -n "$KUBELET_TEXT" ] || [ -e "$KUBELET_ROOT" ]; then kr_there=yes; else kr_there=no; fi
  kill -USR2 "$kr_top"
  echo "$KR_EDGE kubelet $kr_there"
  echo "$KR_EDGE runs$KR_RUNS"
  # Skip all sections on another distribution's node: they assume kubeadm's layout.
  [ -z "$KR_DISTRO" ] || { echo "$KR_EDGE distribution $KR_DISTRO"; KR_SECTIONS=; }
  for kr_w in $KR_SECTIONS; do kr_section "${kr_w%:*}" "${kr_w#*:}"; done
  kill "$kr_ticker"
}

# kr_lacks: print the essential tools that are missing. Without them, files would wrongly look empty or absent.
kr_lacks() {
  for kr_t in awk base64 cat cut date grep head ls readlink sed sha256sum sort stat tail tr; do
    kr_have "$kr_t" || printf ' %s' "$kr_t"
  done
}

kr_main() {
  trap : USR1
  trap 'kr_found=1' USR2
  read -r kr_top _ </proc/self/stat
  kr_found='' KR_TICK=0
  echo "@kuberevive 2 $KR_EDGE"
  echo "$KR_EDGE uid $(id -u)"
  kr_missing=$(kr_lacks)
  if [ -n "$kr_missing" ]; then printf '%s lacks%s\n%s end\n' "$KR_EDGE" "$kr_missing" "$KR_EDGE"; return; fi
  kr_work & kr_pid=$!
  while kr_runs "$kr_pid"; do
    [ -z "$kr_found" ] && [ "$KR_TICK" -ge "$KR_DISCOVERY" ] || continue
    # shellcheck disable=SC2046 # a list of pids
    kill -9 $(kr_descend "$kr_top" "") 2>/dev/null
    kr_mounts_silent "$(awk "$KR_REMOTE" /proc/mounts)"
    kr_hanging=$(printf '%s\n' "$KR_SILENT_MOUNTS" | awk 'NF == 3 && ++n <= 3 { printf " %s", $1 }')
    printf '\n%s stuck %s%s\n' "$KR_EDGE" "$KR_DISCOVERY" "$kr_hanging"
    break
  done
  echo "$KR_EDGE end"
}

# kr_relay_progress: copy progress line by line, so that the controller sees it at once.
kr_relay_progress() { while read -r kr_l && [ "$kr_l" != @end ]; do echo "$kr_l"; done; }

# The relays quit at the end marks, and no child has the channel's stderr, so that a stuck one cannot keep it open
# (exec, for a redirection of the function alone would leave a copy of it with every child).
{
  ( exec 2>/dev/null </dev/null 8>&1 >&3 3>&-; kr_main; echo @end >&8 ) | { exec >&2 3>&-; kr_relay_progress; }
} 3>&1 | sed "/^$KR_EDGE end\$/q"
