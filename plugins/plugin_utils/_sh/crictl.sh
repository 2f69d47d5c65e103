# shellcheck shell=sh
# Wrappers around crictl for any CRI runtime at KR_ARG_SOCKET. The files in runtime/ use them.
# Optional: socket

# kr_cri_within SECONDS ARGUMENT…: run crictl.
kr_cri_within() {
  local most
  most=$1
  shift
  kr_limit "$most" crictl --runtime-endpoint "unix://$KR_ARG_SOCKET" "$@" </dev/null
}
kr_cri() { kr_cri_within 40 "$@"; }
kr_cri_answers() { kr_have crictl && kr_cri version >/dev/null 2>&1; }
kr_cri_running() { kr_cri ps -q --name "^$1\$" --state Running --label io.kubernetes.pod.namespace=kube-system; }
kr_cri_stop() { kr_cri_within $((${2:-30} + 10)) stop -t "${2:-30}" "$1" >/dev/null; }
kr_cri_containers() { kr_cri pods -q && kr_cri ps -aq; }
kr_cri_of_pods() { kr_cri ps -q --state Running; }
kr_cri_describe() { kr_cri inspect "$1" | tr -d '\n'; echo; }
kr_cri_sandbox() { kr_cri pods --label "io.kubernetes.pod.uid=$1" -o json; }
kr_cri_endings() {
  local id
  for id; do
    echo "$id $(kr_cri inspect -o go-template --template '{{.status.exitCode}} {{.status.finishedAt}}' "$id")"
  done
}
kr_cri_exec() {
  local most
  most=$1
  shift
  kr_limit "$most" crictl --runtime-endpoint "unix://$KR_ARG_SOCKET" exec "$@" </dev/null
}
kr_cri_images() { kr_cri images | awk 'NR > 1 { print $1 ":" $2 }'; }
kr_cri_pull() { kr_limit 600 crictl --runtime-endpoint "unix://$KR_ARG_SOCKET" pull "$1" </dev/null; }
