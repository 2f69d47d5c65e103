# shellcheck shell=sh disable=SC2034 # the scripts read what these functions set
# CRI-O. The functions are explained in other.sh. It has no client of its own: crictl handles its containers, and podman
# its images, because both programs use the store that /etc/containers/storage.conf names.

# kr_podman SECONDS ARGUMENT…: run podman with a time limit.
kr_podman() {
  local most
  kr_have podman || { echo "CRI-O cannot do that without podman: install it" >&2; return 1; }
  most=$1
  shift
  kr_limit "$most" podman "$@" </dev/null
}

kr_rt_answers() { if kr_have crictl; then kr_cri_answers; else kr_runtime_active; fi; }
kr_rt_serves_kubelet() { :; }
kr_rt_before_start() { :; }

kr_rt_find_client() { kr_cri_answers && KR_CLIENT=crictl; }
kr_rt_running() { kr_cri_running "$1"; }
kr_rt_stop() { kr_cri_stop "$@"; }
kr_rt_containers() { kr_cri_containers; }
kr_rt_of_pods() { kr_cri_of_pods; }
kr_rt_describe() { kr_cri_describe "$1"; }
kr_rt_sandbox() { kr_cri_sandbox "$1"; }
kr_rt_endings() { kr_cri_endings "$@"; }
kr_rt_exec() { kr_cri_exec "$@"; }
kr_rt_start() { kr_podman 60 run -d --pull never --network none --name "$2" "$1"; }
kr_rt_runs() { [ -n "$(kr_podman 20 ps -q --filter "name=^$1\$" 2>/dev/null)" ]; }
kr_rt_run() { kr_podman 30 run --rm --pull never --network none --name "$2" --entrypoint "$3" "$1" "$4"; }
kr_rt_discard() { kr_podman 30 rm -f "$1" >/dev/null 2>&1 || :; }

kr_rt_images() {
  if kr_have podman; then kr_podman 20 images --format '{{.Repository}}:{{.Tag}}'; else kr_cri_images; fi
}
kr_rt_system_images() { kr_crio_images_of --label io.kubernetes.pod.namespace=kube-system; }
kr_rt_used_images() { kr_crio_images_of -a; }
kr_crio_images_of() {
  local holder
  for holder in $(kr_cri ps -q "$@"); do
    kr_cri inspect -o go-template --template '{{.status.image.image}}' "$holder"
    echo
  done | grep .
}
kr_rt_has() { kr_rt_images 2>/dev/null | grep -qxF -e "$1"; }
kr_rt_id() { kr_podman 20 images -q --no-trunc "$1" 2>/dev/null | grep '^sha256:' | head -n 1; }
kr_rt_names() { kr_podman 20 image inspect --format '{{range .RepoTags}}{{println .}}{{end}}' "$1" | grep .; }
kr_rt_export() { kr_podman 86400 save -q --format docker-archive -o "$2" "$1"; }
kr_rt_import() { kr_podman 86400 load -q -i "$1"; }
kr_rt_pull() { kr_cri_pull "$1"; }
kr_rt_tag() { kr_podman 20 tag "$1" "$2"; }
kr_rt_extract() {
  local unstarted bin
  unstarted=$(kr_podman 60 create --pull never --network none "$1" none 2>/dev/null) || return 1
  for bin in usr/local/bin usr/bin; do
    mkdir -p "$2/$bin"
    kr_podman 60 cp "$unstarted:/$bin/." "$2/$bin" >/dev/null 2>&1
  done
  kr_podman 60 rm "$unstarted" >/dev/null 2>&1
  "$3"
}
kr_rt_layers() {
  kr_podman 20 image inspect --format '{{.GraphDriver.Data.UpperDir}}:{{index .GraphDriver.Data "LowerDir"}}' "$2" |
    awk -F : '{ n = NF - ($NF !~ /^\//); for (i = 1; i <= n; i++) if ($i ~ /^\//) print "layer", n - i + 1, $i, "-" }'
}
kr_rt_reread() { :; }
# podman does not remove an image that a container of CRI-O uses, so those need no other protection.
kr_rt_users() {
  KR_USERS=$(kr_cri ps -aq --image "$1") && KR_OWN_USERS=$KR_USERS && KR_BUSY_USERS=$(kr_cri ps -q --image "$1")
}
# shellcheck disable=SC2086 # IDs without blanks
kr_rt_remove_users() { [ -n "$KR_USERS" ] && { kr_cri rm $KR_USERS 2>/dev/null || :; }; }
kr_rt_remove() {
  kr_rt_unpin "$1"
  # shellcheck disable=SC2046 # names without blanks
  kr_podman 120 rmi $(kr_rt_names "$1")
}
kr_rt_keep() { :; }
# Pin with a container that never starts, whose image the store keeps. pinned_images belongs to the operator.
kr_rt_pin() {
  [ -n "$(kr_podman_pins "$1")" ] ||
    kr_podman 10 create --pull never --network none --label "kuberevive.held=$1" "$1" held
}

kr_rt_unpin() {
  local holder
  for holder in $(kr_podman_pins "$1"); do kr_podman 10 rm -v "$holder"; done
}

kr_podman_pins() { kr_podman 10 ps -aq --filter "label=kuberevive.held=$1"; }
