# shellcheck shell=sh
# Section messages: the distinct errors of the last day, each with its times. The sources are the system, the units
# KR_SET_UNITS, the control plane, the add-ons, and the pods KR_SET_PODS (NAMESPACE_NAME).
# KR_SET_ADDONS is an expression for the names of add-ons.
kr_section_messages() {
  local unit pod directory
  KR_MESSAGES_SINCE=$(($(date +%s) - 86400))
  kr_val now "$((KR_MESSAGES_SINCE + 86400))"
  if kr_have journalctl; then
    for unit in ${KR_SET_UNITS:-}; do kr_out "unit $unit" kr_unit_messages "$unit"; done
    kr_out system kr_system_messages
  else kr_val unread "the node has no journalctl"; fi
  KR_REPORTED=' '
  for pod in ${KR_SET_PODS:-}; do
    for directory in /var/log/pods/"$pod"_*/*; do kr_container "$directory" yes; done
  done
  # shellcheck disable=SC2012 # names made by kubelet, the container that has started last first
  for directory in $(ls -1dt /var/log/pods/*/* 2>/dev/null | kr_of_cluster | head -n 60); do
    kr_container "$directory" ''
  done
}

kr_unit_messages() { kr_log_end 8 "$1" 10000 "$KR_MESSAGES_SINCE" | kr_messages yes ''; }

# kr_system_messages: the warnings of all programs, and all levels of the kernel and the network's managers.
kr_system_messages() (
  TZ=UTC0
  export TZ
  kr_limit 8 journalctl --no-pager -o short-iso -n 3000 -p warning | kr_messages '' warning |
    kr_plain_messages
  kr_limit 8 journalctl --no-pager -o short-iso -n 3000 PRIORITY=5 PRIORITY=6 SYSLOG_IDENTIFIER=kernel \
    SYSLOG_IDENTIFIER=systemd-networkd SYSLOG_IDENTIFIER=NetworkManager SYSLOG_IDENTIFIER=dhclient | kr_messages '' ''
) 2>/dev/null

# kr_plain_messages <MESSAGES: filter the messages of all programs that are no part of the system or of Kubernetes.
# guard:            { echo '@ error 1 1 1 0 0 0 shop'; sed 's/^/ /' FILE; } | kr_plain_messages
# leaves the node:  connection refused
# stays:            cannot log in with hunter2
kr_plain_messages() {
  # shellcheck disable=SC2016 # fields of awk
  kr_plain_awk '
    /^@ / {
      is_of_system = $NF ~ /^(kernel|systemd(-[a-z-]+)?|NetworkManager|dhclient|firewalld|chronyd|ntpd|multipathd)$/ ||
        $NF ~ /^(iscsid|haproxy|Keepalived[a-z_]*|kubelet|kube-[a-z-]+|etcd|containerd|(cri-)?dockerd|crio)$/
    }
    { print (/^@ / || is_of_system ? $0 : " " plain_line(substr($0, 2))) }'
}

# kr_container DIRECTORY LAST: report the messages of a container's last two runs, unless that was done.
# Adds the directory to KR_REPORTED.
kr_container() {
  case $KR_REPORTED in *" $1 "*) return ;; esac
  KR_REPORTED="$KR_REPORTED$1 "
  [ -d "$1" ] || return 0
  if kr_is_of_cluster "$1"; then kr_out "pod ${1#/var/log/pods/}" kr_container_messages "$@"
  else kr_out "pod ${1#/var/log/pods/}" kr_application_messages "$@"; fi
}

kr_application_messages() { kr_container_log "$1" | kr_from_json | kr_messages "$2" '' | kr_of_pod "$1" messages; }

kr_container_messages() { kr_container_log "$1" | kr_messages "$2" ''; }

# kr_container_log DIRECTORY: print the end of the logs of a container's last two runs.
kr_container_log() {
  local file
  # shellcheck disable=SC2012 # names made by kubelet, by time
  for file in $(ls -1tr "$1"/*.log 2>/dev/null | tail -n 2); do
    kr_limit 3 tail -n 3000 "$file" 2>/dev/null | tr -d '\000'
    printf '\n@run\n'
  done
}

# kr_messages LAST LEVEL <LOG: print the 100 distinct messages that were logged last, without routine ones. Each has the
# head "@ LEVEL FIRST LAST COUNT PAUSE EARLIER IS-LAST PROGRAM", and its lines follow with a blank before each.
# A message that pauses for ten minutes begins anew, and EARLIER counts its lines before that. IS-LAST: a run said
# nothing after it. LAST: keep such a line of any form. LEVEL: that of a line which names none.
# guard:            sed 's/^/2026-12-18T09:00:00.1Z stderr F /' FILE | kr_messages yes ''
# leaves the node:  E1218 09:00:00.000000 1 run.go:74] "command failed" err="no such file: /var/lib/kubelet/config.yaml"
# leaves the node:  E1218 09:00:00.000000 1 a.go:1] "Error syncing pod" err=<\n\trunc create failed\n\tno space left
# leaves the node:  I1218 09:00:00.000000 1 a.go:1] "Probe failed" output="HTTP probe failed with statuscode: 500"
# stays:            I1218 09:00:00.000000 1 a.go:1] "Probe failed" output="hunter2"
# stays:            I1218 09:00:00.000000 1 a.go:1] "Probe failed" output=<\n\thunter2\n >
# stays:            I1218 09:00:00.000000 1 flags.go:64] FLAG: --fail-with="hunter2"
# stays:            E1218 09:00:00.000000 1 a.go:1] err="container process: exec: \"login hunter2\": not found"
# stays:            E1218 09:00:00.000000 1 a.go:1] err="executable file `hunter2` not found"
# stays:            E1218 09:00:00.000000 1 a.go:1] err="invalid environment variable a=hunter2"
# stays:            E1218 09:00:00.000000 1 a.go:1] container &Container{Command:[sh hunter2],} start failed in pod a
# stays:            E1218 09:00:00.000000 1 a.go:1] err=<\n\t&Container{Args:[a\nhunter2\n\thunter2],} start failed
# stays:            E1218 09:00:00.000000 1 a.go:1] Exec lifecycle hook ([login hunter2]) for Container "a" failed
# stays:            E1218 09:00:00.000000 1 a.go:1] mount failed: mount -o hunter2 a b
# stays:            E1218 09:00:00.000000 1 a.go:1] err=<\n\tMounting arguments: -t cifs hunter2
# stays:            E1218 09:00:00.000000 1 a.go:1] err=<\n\tpassword:\n\t  hunter2
# stays:            time="2026-12-18T09:00:00Z" level=error msg="ExecSync with command [login hunter2] failed"
# stays:            time="2026-12-18T09:00:00Z" level=error msg="CNI failed, StdinData: hunter2"
# stays:            error: cannot connect to postgres://shop:hunter2@db/shop
# stays:            -----BEGIN EC PRIVATE KEY-----\nMHcCAQEEIfailhunter2oAoGCCqGSM49AwEHoUQDQgAE
# stays:            goroutine 1 [running]:\nmain.fail({hunter2, 0x7})
# stays:            Usage:\n  kubelet [flags]\nFlags:\n      --fail string (default "hunter2")
kr_messages() {
  awk -v keeps_last="$1" -v least="$2" "$KR_RULES"'
    BEGIN {
      TELLING = "error|fail|fatal|panic|exception|denied|refus|forbidden|unauthorized|invalid|unable|cannot|can.t " \
        "|could ?n.t|timed out|deadline|no such|not found|unreachable|corrupt|out of memory|kill|evicted|lost|is down"
    }
    function epoch(time,   part, year, month, days, zone) {
      split(substr(time, 1, 19), part, /[-T:]/); year = part[1]; month = part[2] + 0
      if (month <= 2) { year--; month += 12 }
      days = 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * (month - 3) + 2) / 5)
      if (match(time, /[+-][0-9][0-9]:[0-9][0-9]$/))
        zone = (substr(time, RSTART, 1) 1) * (substr(time, RSTART + 1, 2) * 3600 + substr(time, RSTART + 4) * 60)
      return ((days + part[3] - 719469) * 24 + part[4]) * 3600 + part[5] * 60 + part[6] - zone
    }
    # Return the level that the head of a line names, or "".
    function level_of(line,   head) {
      if (line ~ /^[IWEF][0-9][0-9][0-9][0-9] /) head = substr(line, 1, 1)
      else if (line ~ /^[0-9-]+ [0-9:.]+ [CEWNID] [|] /) head = substr(line, index(line, "|") - 2, 1)
      else {
        head = toupper(substr(line, 1, 90))
        if (head ~ /^(PANIC|FATAL ERROR): /) return "fatal"
        if (!match(head, /(LEVEL=|"LEVEL": ?"|\[)(TRACE[] ",]|DEBUG|INFO|WARN|ERROR|FATAL|PANIC|CRIT)/)) return ""
        head = substr(head, RSTART, RLENGTH); sub(/^(LEVEL=|"LEVEL": ?"|\[)/, "", head)
      }
      return head ~ /^[FPC]/ ? "fatal" : head ~ /^E/ ? "error" : head ~ /^W/ ? "warning" : "info"
    }
    # Count the message that was being read. ends_run: its program said nothing more.
    function finish(ends_run,   key) {
      if (text == "") return
      is_telling = level != "info" && level != "" || tolower(substr(text, 1, 2000)) ~ TELLING
      if (level == "info" && text ~ /FLAG: --|[Cc]onfig[a-z]*[=" ]+[{&]|"args"|level=(debug|trace)/) is_telling = 0
      if (is_telling || ends_run && keeps_last && level == "") {
        key = substr(text, 1, 3000); gsub(/[A-Za-z]*[0-9][A-Za-z0-9]*/, "", key); key = who " " key
        if (!(key in count) || at - last[key] > 600) {
          earlier[key] += count[key]; count[key] = pause[key] = 0; first[key] = last[key] = at
        }
        if (at - last[key] > pause[key]) pause[key] = at - last[key]
        count[key]++; last[key] = at; said[key] = text; order[key] = ++logged; key_at[logged] = key
        levels[key] = level == "" ? "other" : level; programs[key] = who
        if (ends_run) is_last[key] = 1
        if (who != "systemd") own = key
      } else if (who != "systemd") own = ""
      text = ""
    }
    function show(key,   lines, total, number, line, kept) {
      printf "@ %s %.0f %.0f %d %d %d %d %s\n", levels[key], first[key], last[key], count[key], pause[key],
        earlier[key], is_last[key], programs[key]
      in_key = is_due = in_quote = in_klog = 0
      total = split(said[key], lines, "\n")
      for (number = 1; number <= total; number++) {
        line = safe_line(lines[number])
        if (length(line) > 1500) line = substr(line, 1, 500) " ... " substr(line, length(line) - 994)
        if (line ~ /^[ \t]*$/) continue
        if (++kept <= 8 || number > total - 12) print " " line
        else if (kept == 9) print " ..."
      }
    }
    $0 == "@run" { finish(1); next }
    {
      line = substr($0, 1, 16384); program = "-"
      if (match(line, /^[0-9-]+T[^ ]+ std(out|err) [FP] ?/)) { time = $1; line = substr(line, RLENGTH + 1) }
      else if (match(line, /^[0-9-]+T[^ ]+ [^ ]+ [^ :]+: ?/)) {
        time = $1; line = substr(line, RLENGTH + 1); program = $3; sub(/(\[[0-9]+\])?:$/, "", program)
      } else if (sub(/^[{]"log":"/, "", line)) {
        time = $0; sub(/.*"time":"/, "", time); sub(/".*/, "", time)
        sub(/(\\n)?","stream":.*/, "", line); sub(/^(\\t|\\u0009)/, "\t", line); gsub(/\\"/, "\"", line)
        gsub(/\\u003c/, "<", line); gsub(/\\u003e/, ">", line)
      } else if (line ~ /^ /) program = who # a further line of an entry in the journal
      else next
      if (time !~ /^[0-9][0-9][0-9][0-9]-/ || line ~ /^[ \t]*([A-Za-z0-9+\/=]*[0-9][A-Za-z0-9+\/=]*)?$/) next
      if (time != known) now = epoch(known = time)
    }
    # The stack after a crash, and the help after a wrong flag, can be thousands of lines.
    line ~ /^(goroutine |created by |Usage of |[A-Za-z ]*([Ff]lags|Usage|USAGE|OPTIONS|Commands|Examples):$)/ ||
      line ~ /^([a-z][^ ]*[(].*[)]$|[a-z][a-z0-9]* +0x[0-9a-f]+$|PC=0x|Use .* --help|Flag --)/ { is_aside = 1; next }
    line ~ /^[ \t]/ && text == "" && program != "-" { next } # the rest of an entry whose beginning was not read
    line ~ /^[ \t]/ && (is_aside || line ~ /^[ \t]+at [^ ]+ ?[(]/) { next }
    {
      is_aside = 0; named = level_of(line)
      goes_on = line ~ /^([ \t]|Caused by: |Trace\[)/ || text ~ /^Traceback/ && before ~ /^[ \t]/ ||
        named == "" && text ~ /^[WEF][0-9][0-9][0-9][0-9] / && now == at && line !~ /^Error: /
      before = line
      if (text != "" && goes_on && program == who) { if (++length_of < 200) text = text "\n" line; next }
      finish(0)
      if (program == "systemd" && line ~ /: Main process exited/ && own != "") is_last[own] = 1
      text = line; who = program; at = now; level = named == "" ? least : named; length_of = 1
    }
    END {
      finish(1)
      for (number = logged; number && shown < 100; number--)
        if (order[key_at[number]] == number) { shown++; show(key_at[number]) }
    }'
}
