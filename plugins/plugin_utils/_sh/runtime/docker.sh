# shellcheck shell=sh disable=SC2034 # the scripts read what these functions set
# Docker. The functions are explained in other.sh.
# Optional: socket

# kr_docker SECONDS ARGUMENT…: run docker. If KR_ARG_SOCKET is not Docker's (cri-dockerd), use the default socket.
kr_docker() {
  local most
  most=$1
  shift
  case ${KR_ARG_SOCKET:-} in */docker.sock) set -- -H "unix://$KR_ARG_SOCKET" "$@" ;; esac
  kr_limit "$most" docker "$@" </dev/null
}

kr_rt_answers() { kr_docker 10 version --format '{{.Server.Version}}'; }
kr_rt_serves_kubelet() { :; }
# Docker does not start while its socket unit or containerd has failed too often.
kr_rt_before_start() { kr_limit 10 systemctl reset-failed docker.socket containerd.service 2>/dev/null; }

kr_rt_find_client() { kr_have docker && KR_CLIENT=docker; }
kr_rt_running() {
  kr_docker 40 ps -q --no-trunc -f "name=^k8s_$1_" -f label=io.kubernetes.pod.namespace=kube-system -f status=running
}
kr_rt_stop() { kr_docker $((${2:-30} + 10)) stop -t "${2:-30}" "$1" >/dev/null; }
kr_rt_containers() { kr_docker 30 ps -aq --no-trunc; }
kr_rt_of_pods() { kr_docker 10 ps -q --no-trunc -f label=io.kubernetes.docker.type=container; }
kr_rt_describe() { kr_docker 10 inspect --format '{{json .}}' "$1"; }
kr_rt_sandbox() {
  local id
  id=$(kr_docker 10 ps -aq -f "label=io.kubernetes.pod.uid=$1" -f label=io.kubernetes.docker.type=podsandbox |
    head -n 1)
  [ -n "$id" ] && kr_docker 10 inspect --format '{{json .Config.Labels}}' "$id"
}
kr_rt_endings() { kr_docker 20 inspect --format '{{.Id}} {{.State.ExitCode}} {{.State.FinishedAt}}' "$@"; }
kr_rt_exec() {
  local exec_limit
  exec_limit=$1
  shift
  kr_docker "$exec_limit" exec "$@"
}
kr_rt_start() { kr_docker 60 run -d --network none --name "$2" "$1"; }
kr_rt_runs() { [ -n "$(kr_docker 20 ps -q --filter "name=^/$1\$" 2>/dev/null)" ]; }
kr_rt_run() { kr_docker 30 run --rm --network none --name "$2" --entrypoint "$3" "$1" "$4"; }
kr_rt_discard() { kr_docker 30 rm -f "$1" >/dev/null 2>&1 || :; }

kr_rt_images() { kr_docker 20 images --format '{{.Repository}}:{{.Tag}}'; }
kr_rt_system_images() { kr_docker_images_of --filter label=io.kubernetes.pod.namespace=kube-system; }
kr_rt_used_images() { kr_docker_images_of -a; }
# kr_docker_images_of PS_ARG…: print the image tags of these containers. The kubelet refers to images by ID.
kr_docker_images_of() {
  local image_id
  for image_id in $(kr_docker 20 ps "$@" --format '{{.Image}}' | sort -u); do
    kr_docker 20 image inspect --format '{{range .RepoTags}}{{println .}}{{end}}' "$image_id"
  done
}
# inspect fails if a layer is damaged.
kr_rt_has() { { kr_docker 20 images -q "$1" | grep . || kr_docker 20 image inspect "$1"; } >/dev/null 2>&1; }
kr_rt_id() { kr_docker 20 images -q --no-trunc "$1" 2>/dev/null | grep '^sha256:' | head -n 1; }
kr_rt_names() {
  kr_docker 20 images --no-trunc --format '{{.ID}} {{.Repository}}:{{.Tag}}' | sed -n "/<none>/d; s/^$2 //p"
}
kr_rt_export() { kr_docker 86400 save -o "$2" "$1"; }
kr_rt_import() { kr_docker 86400 load -i "$1"; }
kr_rt_pull() { kr_docker 600 pull "$1"; }
kr_rt_tag() { kr_docker 20 tag "$1" "$2"; }
kr_rt_extract() {
  local unstarted bin
  unstarted=$(kr_docker 60 create "$1" none 2>/dev/null) || return 1
  for bin in usr/local/bin usr/bin; do
    mkdir -p "$2/$bin"
    kr_docker 60 cp "$unstarted:/$bin/." "$2/$bin" >/dev/null 2>&1
  done
  kr_docker 60 rm "$unstarted" >/dev/null 2>&1
  "$3"
}
kr_rt_layers() {
  kr_docker 20 image inspect --format '{{.GraphDriver.Data.UpperDir}}:{{index .GraphDriver.Data "LowerDir"}}' "$2" |
    awk -F : '{ n = NF - ($NF !~ /^\//); for (i = 1; i <= n; i++) if ($i ~ /^\//) print "layer", n - i + 1, $i, "-" }'
}
kr_rt_reread() { :; }
kr_rt_users() {
  local listed
  # List only once: the kubelet keeps creating containers that exit at once.
  listed=$(kr_docker 30 ps -a --filter "ancestor=$2" \
    --format '{{.ID}} {{.Label "io.kubernetes.pod.name"}}{{.Label "kuberevive.held"}}') &&
    KR_USERS=$(printf '%s\n' "$listed" | awk '{ print $1 }') &&
    KR_OWN_USERS=$(printf '%s\n' "$listed" | awk 'NF > 1 { print $1 }') &&
    KR_BUSY_USERS=$(kr_docker 30 ps -q --filter "ancestor=$2")
}
# shellcheck disable=SC2086 # IDs without blanks
kr_rt_remove_users() { [ -n "$KR_USERS" ] && { kr_docker 120 rm $KR_USERS 2>/dev/null || :; }; }
kr_rt_remove() { kr_docker 120 rmi -f "$2"; }
kr_rt_keep() { :; }
# Docker has no pins, but keeps the image of a container, even of one that never starts.
kr_rt_pin() {
  kr_docker 10 image inspect "$1" || return 1
  [ -n "$(kr_docker_pins "$1")" ] || kr_docker 10 create --network none --label "kuberevive.held=$1" "$1" held
}

kr_rt_unpin() {
  local holder
  for holder in $(kr_docker_pins "$1"); do kr_docker 10 rm -v "$holder"; done
}

kr_docker_pins() { kr_docker 10 ps -aq --filter "label=kuberevive.held=$1"; }
