# shellcheck shell=sh
# Reads KR_ARG_PATHS through this node's API server, with the first of the kubeconfigs KR_ARG_CONFS that is accepted.
# KR_ARG_DO:
# lists  print each row as JSON, with its cells and a few fields. Only a network policy is printed whole.
#        The rows that KR_ARG_ALSO has within a second follow, each after "also".
# states print what each object says about itself; see workload_states.sh.
# logs   print "log PATH CODE [ERROR]" for each log. The log itself does not leave the node.
# Needs: list.sh workload_states.sh
# Requires: ca confs do paths
# Optional: also
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node

# kr_short_rows SECONDS PATHS
kr_short_rows() {
  # shellcheck disable=SC2086 # a list of paths
  kr_lists_within "$1" kr_list "$KR_LOGIN_CONF" 9 $2 | awk '
    function field(pattern) { return match($0, pattern) ? "," substr($0, RSTART, RLENGTH) : "" }
    !/^[{]/ || /"object":[{]("apiVersion":"[^"]*",)?"kind":"[A-Za-z]*NetworkPolicy"/ { print; next }
    match($0, /\],"(object|conditions)":/) {
      row = substr($0, 1, RSTART)
      row = row field("\"namespace\":\"[^\"]*\"") field("\"uid\":\"[^\"]*\"") field("\"generateName\":\"[^\"]*\"")
      row = row field("\"externalTrafficPolicy\":\"[A-Za-z]*\"")
      row = row field("\"creationTimestamp\":\"[^\"]*\"") field("\"type\":\"Completed\"")
      if (index($0, "\"controller\":true") && match($0, /[{][^{}]*"controller":true[^{}]*[}]/)) {
        row = row ",\"controller\":" substr($0, RSTART, RLENGTH)
      }
      if (match($0, /\\nnodePortAddresses:[][0-9a-z .:\/,"\\-]*/)) {
        networks = substr($0, RSTART + 20, RLENGTH - 20); gsub(/[^0-9a-f.:\/]+/, " ", networks)
        row = row ",\"nodePortAddresses\":\"" networks "\""
      }
      print row field("\"labels\":[{][^}]*[}]") field("\"podCIDRs\":[[][^]]*[]]") "}"
    }'
}

kr_state_rows() {
  # shellcheck disable=SC2086 # a list of paths
  kr_lists_within 20 kr_list "$KR_LOGIN_CONF" 9 $KR_ARG_PATHS | kr_states
}

# kr_print_answer COMMAND: print the lists of COMMAND, with the first kubeconfig that is accepted as KR_LOGIN_CONF.
kr_print_answer() {
  for KR_LOGIN_CONF in $KR_ARG_CONFS; do
    [ -s "$KR_LOGIN_CONF" ] || continue
    kr_try "$1"
    case $KR_SAID in *@code=200*) break ;; esac
  done
  [ -z "${KR_SAID:-}" ] || kr_value conf "$KR_LOGIN_CONF"
  printf '%s\n' "${KR_SAID:-}"
}

kr_read_states() { kr_print_answer kr_state_rows; }

kr_read_lists() {
  # shellcheck disable=SC2016 # said when asked
  kr_print_answer 'kr_short_rows 20 "$KR_ARG_PATHS"'
  case ${KR_ARG_ALSO:+wanted}${KR_SAID:-} in
    wanted*@code=200*) kr_short_rows 1 "$KR_ARG_ALSO" | sed -e '/^[^{]/d' -e '/","ClusterIP","/d' -e 's/^/also /' ;;
  esac
}

kr_log_end_of() { kr_as "$KR_ARG_CONFS" "$KR_ARG_CA" 4 "$KR_URL$1?tailLines=1&limitBytes=1&pretty=0"; }

# kr_read_log PATH: ask for one byte of the log, and once more after a failure.
kr_read_log() {
  local kr_log_path code
  kr_log_path=$1
  for _ in 1 2; do
    # shellcheck disable=SC2016 # said when asked
    kr_try 'kr_log_end_of "$kr_log_path"'
    case $KR_SAID in *@code=200*) echo "log $kr_log_path 200"; return ;; esac
  done
  code=${KR_SAID##*@code=}
  echo "log $kr_log_path ${code%%"$NL"*} $(printf '%s\n' "$KR_SAID" |
    sed -n -e 's/\\"//g' -e 's/.*"message":"\([^"]*\)".*/\1/p' -e '/^curl: /p' | head -n 1 | kr_redact 400)"
}

kr_read_logs() (
  kr_user "$KR_ARG_CONFS"
  for log in $KR_ARG_PATHS; do kr_read_log "$log" & done
  wait
)

"kr_read_$KR_ARG_DO"
