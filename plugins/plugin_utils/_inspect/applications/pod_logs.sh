# shellcheck shell=sh
# Section pod_logs: the last lines and the termination message of the containers of the pods KR_SET_UIDS.
# Also which of the Services KR_SET_SERVICES the settings of these pods name.
# All readers of an application's log send it through kr_of_pod.
kr_section_pod_logs() {
  local uid directory
  for uid in ${KR_SET_UIDS:-}; do
    for directory in /var/log/pods/*_"$uid"/*; do
      [ -d "$directory" ] || continue
      kr_progress # after a power cut, a hundred pods may fail
      kr_out "$uid/${directory##*/}" kr_pod_words "$directory"
      kr_out "$uid/${directory##*/}/termination" kr_pod_termination "$directory" "$KUBELET_ROOT/pods/$uid"
    done
    for directory in /var/log/pods/*_"$uid"; do
      [ -d "$directory" ] && [ -n "${KR_SET_SERVICES:-}" ] || continue
      kr_out "$uid/@services" kr_pod_services "$directory"
    done
  done
}

# kr_pod_words DIRECTORY: print the end of the newest of a container's last two logs that has a line.
kr_pod_words() {
  local file last_lines
  # shellcheck disable=SC2012 # names made by kubelet, by time
  for file in $(ls -1t "$1"/*.log 2>/dev/null | head -n 2); do
    last_lines=$(kr_limit 3 tail -n 200 "$file" 2>/dev/null | tr -d '\000' | kr_from_json | kr_last_words | tail -n 20)
    [ -n "$last_lines" ] || continue
    printf '%s\n' "$last_lines" | kr_of_pod "$1"
    return
  done
}

# kr_pod_termination DIRECTORY POD_DIRECTORY: print the end of the termination message of a container's last two runs.
# The API has it, too, but only this node knows what the pod was given.
kr_pod_termination() {
  local file
  # shellcheck disable=SC2012 # names made by kubelet, by time
  for file in $(ls -1td "$2/containers/${1##*/}"/* 2>/dev/null | head -n 2); do
    [ -f "$file" ] && [ -s "$file" ] || continue
    kr_limit 3 tail -n 12 "$file" 2>/dev/null | tr -d '\000' | kr_of_pod "$1"
    return
  done
}

# kr_pod_services DIRECTORY: print each of KR_SET_SERVICES (NAMESPACE/NAME) that the pod whose logs are in that
# directory is told to use, by a variable, an argument, or a mounted Secret or ConfigMap.
kr_pod_services() {
  local pod
  pod=${1##*/}
  {
    kr_pod_values "$1"
    kr_limit 3 find "$KUBELET_ROOT/pods/${pod##*_}/volumes/kubernetes.io~configmap" -type f -size -200 -exec cat {} +
  } 2>/dev/null | kr_named_services "${pod%%_*}"
}

# kr_named_services NAMESPACE <SETTINGS: print each of KR_SET_SERVICES that stands where a server would: in a URL,
# before a port, or after a word such as "host". Nothing else of the settings is printed.
kr_named_services() {
  # shellcheck disable=SC2016 # fields of awk
  KR_SET_SERVICES=${KR_SET_SERVICES:-} awk -v space="$1" '
    BEGIN { for (count = split(ENVIRON["KR_SET_SERVICES"], list, " "); count; count--) unseen[list[count]] }
    function show(service) { if (service in unseen) { print service; delete unseen[service] } }
    function look_up(host,   label, count) {
      count = split(host, label, ".")
      if (count == 1) show(space "/" label[1])
      if (count == 2) show(space "/" label[2]) # POD.SERVICE
      if (count == 2 || label[3] == "svc") show(label[2] "/" label[1])
      if (count == 3 || label[4] == "svc") show(label[3] "/" label[2])
    }
    {
      text = tolower(substr($0, 1, 2000))
      if (!sub(/^arg /, "", text)) before = "" # only an argument continues the line before
      if (text ~ /^[ \t]*#/) next
      while (match(text, /[a-z0-9_.-]+/)) {
        gap = substr(text, 1, RSTART - 1); word = substr(text, RSTART, RLENGTH); text = substr(text, RSTART + RLENGTH)
        is_announced = before ~ /^-h$|(host|hostname|addr|address|server|endpoint|service|broker|node|lookup)s?$/
        is_in_url = gap ~ /(\/\/|@)$/ && text !~ /^(:[^\/ @]*)?@/
        if (text !~ /^:\/\// && (is_announced || is_in_url || text ~ /^[: ][0-9][0-9]+($|[^0-9a-z@])/)) look_up(word)
        before = word
      }
    }'
}
