# shellcheck shell=sh
# Section pod_logs: the last lines and the termination message of the containers of the pods KR_SET_UIDS.
# All readers of an application's log send it through kr_of_pod.
kr_section_pod_logs() {
  for kr_uid in ${KR_SET_UIDS:-}; do
    for kr_d in /var/log/pods/*_"$kr_uid"/*; do
      [ -d "$kr_d" ] || continue
      kr_progress # after a power cut, a hundred pods may fail
      kr_out "$kr_uid/${kr_d##*/}" kr_pod_words "$kr_d"
      kr_out "$kr_uid/${kr_d##*/}/termination" kr_pod_termination "$kr_d" "$KUBELET_ROOT/pods/$kr_uid"
    done
  done
}

# kr_pod_words DIRECTORY: print the end of the newest of a container's last two logs that has a line.
kr_pod_words() {
  # shellcheck disable=SC2012 # names made by kubelet, by time
  for kr_f in $(ls -1t "$1"/*.log 2>/dev/null | head -n 2); do
    kr_last_lines=$(kr_limit 3 tail -n 200 "$kr_f" 2>/dev/null | tr -d '\000' | kr_last_words | tail -n 12)
    [ -n "$kr_last_lines" ] || continue
    printf '%s\n' "$kr_last_lines" | kr_of_pod "$1"
    return
  done
}

# kr_pod_termination DIRECTORY POD_DIRECTORY: print the end of the termination message of a container's last two runs.
# The API has it, too, but only this node knows what the pod was given.
kr_pod_termination() {
  # shellcheck disable=SC2012 # names made by kubelet, by time
  for kr_f in $(ls -1td "$2/containers/${1##*/}"/* 2>/dev/null | head -n 2); do
    [ -f "$kr_f" ] && [ -s "$kr_f" ] || continue
    kr_limit 3 tail -n 12 "$kr_f" 2>/dev/null | tr -d '\000' | kr_of_pod "$1"
    return
  done
}
