# shellcheck shell=sh
# Prints the pods of this node and the state of their containers, without the API. Only names, times and exit codes
# leave the node. The runtime is only asked with KR_ARG_RUNTIME_RUNS, because a question would start a stopped Docker.
# KR_ARG_ROOT is the kubelet's directory, and KR_ARG_LABELS has the labels whose presence is reported.
# Needs: pod_processes.sh
# Requires: root labels runtime runtime_runs
# shellcheck disable=SC2034 # for lib.sh
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node

# kr_linked_starts: print "start TIME ID UID CONTAINER RESTARTS" for each container whose log the kubelet has linked.
kr_linked_starts() {
  local link target
  link='^\([0-9]*\) .*-\([0-9a-f]\{64\}\)\.log.\{0,1\}'
  target='.*_\([^/_ ]*\)/\([^/ ]*\)/\([0-9][0-9]*\)\.log.\{0,1\}$'
  find /var/log/containers/ -name '*.log' -exec env LC_ALL=C stat -c '%Y %N' {} + 2>/dev/null |
    sed -n "s|$link -> $target|start \\1 \\2 \\3 \\4 \\5|p"
}

# kr_has_lost_volumes DIRECTORY: succeed if the pod has had volumes, and has none left. A kubelet only takes them away
# from a pod that it will never start again. This looks into no volume, because that may hang.
kr_has_lost_volumes() {
  local directory
  directory=$1
  set -- "$directory"/volumes/*
  [ "$1" != "$directory/volumes/*" ] || return 1
  set -- "$directory"/volumes/*/*
  [ "$1" = "$directory/volumes/*/*" ]
}

# kr_report_pod DIRECTORY: print the pod's UID, and the name of each container that the kubelet has tried to start.
kr_report_pod() {
  local container
  echo "pod ${1##*/}"
  ! kr_has_lost_volumes "$1" || echo "released ${1##*/}"
  for container in "$1"/containers/*; do
    [ ! -d "$container" ] || echo "container ${1##*/} ${container##*/}"
  done
}

# kr_last_stopped RUNNING STARTS: print "UID ID" for each container whose last start does not run, but for static pods.
kr_last_stopped() {
  printf '%s\n' "$1" "$2" | awk '
    $1 != "start" { runs[$1]; next }
    $4 ~ /-/ && (!(($4, $5) in last) || $6 + 0 > restarts[$4, $5]) {
      last[$4, $5] = $3; restarts[$4, $5] = $6 + 0; pod[$4, $5] = $4
    }
    END { for (name in last) if (!(last[name] in runs)) print pod[name], last[name] }'
}

# kr_report_labels UID: print which of KR_ARG_LABELS the pod has. The values stay on the node.
kr_report_labels() {
  local record label found
  record=$(kr_rt_sandbox "$1" 2>/dev/null) || return 0
  case $record in *"$1"*) ;; *) return 0 ;; esac
  found=''
  for label in $KR_ARG_LABELS; do
    case $record in *"\"$label\":"*) found="$found $label" ;; esac
  done
  echo "labels $1$found"
}

# kr_report_runtime STARTS: print the containers that run, and the exit code and labels of those that have stopped.
kr_report_runtime() {
  local running stopped uid
  running=$(kr_rt_of_pods 2>/dev/null) || return 0
  echo runtime
  printf '%s\n' "$running" | awk 'NF { print "runs", $1 }'
  stopped=$(kr_last_stopped "$running" "$1")
  [ -n "$stopped" ] || return 0
  # shellcheck disable=SC2046 # IDs without blanks
  kr_rt_endings $(printf '%s\n' "$stopped" | cut -d ' ' -f 2) 2>/dev/null | awk 'NF == 3 { print "ended", $0 }'
  # The limit is for a pile of failed Jobs.
  for uid in $(printf '%s\n' "$stopped" | cut -d ' ' -f 1 | sort -u | head -n 300); do kr_report_labels "$uid"; done
}

for kr_log in /var/log/pods/*_*_*; do echo "log ${kr_log##*/}"; done
for kr_pod in "$KR_ARG_ROOT"/pods/*-*; do
  [ ! -d "$kr_pod" ] || kr_report_pod "$kr_pod"
done
kr_starts=$(kr_linked_starts)
printf '%s\n' "$kr_starts"
kr_found=$(kr_pod_processes) || kr_fail "the processes could not be listed"
printf '%s\n' "$kr_found" | awk 'NF && !seen[$1]++ { print "process", $1 }'
echo "now $(date +%s)"
[ -z "$KR_ARG_RUNTIME_RUNS" ] || kr_report_runtime "$kr_starts"
