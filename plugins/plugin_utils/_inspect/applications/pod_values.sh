# shellcheck shell=sh
# Which pods are applications, and the values that they were given. These only go through a pipe into plain_text.sh.

# kr_of_cluster <DIRECTORIES: print the log directories of the control plane and the add-ons. KR_SET_ADDONS is an
# expression for the names of add-ons. A pod with such a name in a team's namespace is an application. So is a pod such
# as etcd-backup: those of the control plane are static, and only the UID of a static pod has no hyphen.
kr_of_cluster() {
  local spaces plane static
  spaces='(kube-[a-z-]+|(calico|cilium|coredns|longhorn|metallb)(-system)?|[a-z0-9-]*csi[a-z0-9-]*-system)'
  plane='etcd|kube-apiserver|kube-controller-manager|kube-scheduler|haproxy|keepalived|nginx-proxy'
  static="kube-system_[^/]*_[^/_-]*/($plane)"
  grep -E "/($static${KR_SET_ADDONS:+|${spaces}_($KR_SET_ADDONS)(-[a-z0-9.-]+)?_[^/]*/[^/]*})\$"
}

kr_is_of_cluster() { [ -n "$(printf '%s\n' "$1" | kr_of_cluster)" ]; }

# kr_of_pod DIRECTORY [messages] <TEXT: filter the text of the container whose logs are in that directory.
kr_of_pod() {
  { kr_pod_values "${1%/*}" </dev/null 2>/dev/null; echo @text; cat; } | kr_plain_lines given "${2:-}"
}

# kr_pod_values DIRECTORY: print each line of the variables, arguments and mounted Secrets of the pod whose logs are in
# that directory, after the word env, arg or secret. The runtime's records have the variables from Secrets, too.
kr_pod_values() (
  pod_name=${1##*/}
  pod_uid=${pod_name##*_} pod_space=${pod_name%%_*}
  pod_name=${pod_name#*_} pod_name=${pod_name%_*}
  for pod_link in /var/log/containers/"${pod_name}_$pod_space"_*.log; do
    [ -L "$pod_link" ] || continue
    pod_link=${pod_link%.log}
    record=$(kr_container_record "${pod_link##*-}" | tr -d '\n')
    for path in Spec.process.env info.runtimeSpec.process.env Config.Env; do
      kr_field "$path" "$record"
    done | sed 's/^/env /'
    for path in Spec.process.args info.runtimeSpec.process.args Args; do
      kr_field "$path" "$record"
    done | sed 's/^/arg /'
  done
  for volume in "$KUBELET_ROOT/pods/$pod_uid"/volumes/kubernetes.io~secret/* \
    "$KUBELET_ROOT/pods/$pod_uid"/volumes/kubernetes.io~projected/*; do
    # That volume has the public name of the namespace, and a token that consists of no words.
    case $volume in */kube-api-access-?????) continue ;; esac
    # shellcheck disable=SC2016 # fields of awk
    kr_limit 3 find "$volume" -type f ! -name namespace -exec awk 'FNR <= 500 { print "secret " $0 }' {} +
  done
)

# kr_container_record ID: print the runtime's record of a container as JSON.
kr_container_record() {
  if [ "${KR_RUNTIME:-}" = docker ]; then
    # A question to a stopped Docker would start it.
    ! kr_find_own dockerd || kr_limit 3 docker inspect --format '{{json .}}' "$1"
  elif [ "${KR_RUNTIME:-}" = containerd ] && kr_have ctr; then
    kr_limit 3 ctr -a "$KR_SOCKET" -n k8s.io containers info "$1"
  else
    kr_limit 3 crictl -r "unix://${KR_SOCKET:-}" inspect "$1"
  fi
}

# kr_from_json <LOG: turn each JSON object with a message into the line LEVEL: MESSAGE: ERROR host=SERVER, or drop it
# if it is routine. An operator wraps the lines of its database in lines of the level "info", so the innermost level
# and message count. The result still has to pass kr_of_pod.
kr_from_json() {
  # shellcheck disable=SC2016 # fields of awk
  awk '
    # Return the last string with one of these keys. Meanwhile, \001 is an escaped backslash and \002 an escaped quote.
    function last_of(keys,   rest, value) {
      for (rest = entry; match(rest, "\"(" keys ")\": ?\"[^\"]*"); rest = substr(rest, RSTART + RLENGTH))
        value = substr(rest, RSTART, RLENGTH)
      sub(/^"[^"]*": ?"/, "", value); sub(/(\\n)+$/, "", value); gsub(/\002/, "\"", value); gsub(/\001/, "\\", value)
      return value
    }
    # A single word stays in quotes, where the filter takes it for a value.
    function quoted(value) { return value ~ / / ? value : "\"" value "\"" }
    {
      entry = substr($0, 1, 16384); head = ""
      if (match(entry, /^[0-9-]+T[^ ]+ std(out|err) [FP] /)) {
        head = substr(entry, 1, RLENGTH); entry = substr(entry, RLENGTH + 1)
      } else if (sub(/^[{]"log":"/, "", entry)) {
        head = $0; sub(/.*"time":"/, "", head); sub(/".*/, " stdout F ", head); sub(/","stream":.*/, "", entry)
        gsub(/\\\\/, "\001", entry); gsub(/\\"/, "\"", entry); gsub(/\001/, "\\", entry)
      }
      if (entry !~ /^[{]"/) { print; next }
      gsub(/\\\\/, "\001", entry); gsub(/\\"/, "\002", entry)
      if ((text = last_of("msg|message|@message")) == "") { print; next }
      level = toupper(last_of("level|lvl|log[.]level|@level|severity|error_severity|s"))
      error = last_of("error|err|errmsg|error[.]message")
      server = last_of("host|addr|address|server|endpoint|url")
      text = quoted(text) (error == "" ? "" : ": " quoted(error)) (server == "" ? "" : " host=" server)
      if (level ~ /^(E|ERR|ERROR)$/) text = "ERROR: " text
      else if (level ~ /^(F|FATAL|CRIT|CRITICAL)$/) text = "FATAL: " text
      else if (level == "PANIC") text = "PANIC: " text
      else if (level !~ /^(W|WARN|WARNING)?$/ && error == "" && text !~ /FATAL|PANIC|ERROR|[Ww]aiting for/) next
      print head text
    }'
}
