# shellcheck shell=sh disable=SC2034 # the scripts read what these functions set
# containerd. The functions are explained in other.sh.
# Optional: socket

# ctr does not read the configuration of the CRI plugin.
kr_lookup "$(kr_toml /etc/containerd/config.toml)" plugins.io.containerd.cri.v1.images.snapshotter \
  plugins.io.containerd.grpc.v1.cri.containerd.snapshotter plugins.cri.containerd.snapshotter
export CONTAINERD_SNAPSHOTTER="${KR_PICK:-overlayfs}"
KR_IN_KUBE_SYSTEM='labels."io.kubernetes.pod.namespace"=="kube-system"'

# kr_ctr SECONDS ARGUMENT…: run ctr in the namespace of Kubernetes.
kr_ctr() {
  local most
  most=$1
  shift
  kr_limit "$most" ctr -a "${KR_ARG_SOCKET:-/run/containerd/containerd.sock}" -n k8s.io "$@" </dev/null
}
kr_ctr_tasks() { kr_ctr 40 tasks ls 2>/dev/null | awk '$3 == "RUNNING" { print $1 }'; }
kr_ctr_ended() { ! kr_rt_runs "$1"; }

# kr_cri_name IMAGE: print the name under which the CRI plugin stores the image that a pod names: with its registry, and
# with either a digest or a tag.
kr_cri_name() {
  case $1 in '' | sha256:*) echo "$1"; return ;; esac
  case $1 in */*) ;; *) set -- "docker.io/$1" ;; esac
  case ${1%%/*} in
    index.docker.io) set -- "docker.io/${1#*/}" ;;
    localhost | *[.:[:upper:]]*) ;;
    *) set -- "docker.io/$1" ;;
  esac
  case $1 in docker.io/*/*) ;; docker.io/*) set -- "docker.io/library/${1#*/}" ;; esac
  case ${1##*/} in
    *:*@*) echo "${1%:*@*}@${1#*@}" ;;
    *:*) echo "$1" ;;
    *) echo "$1:latest" ;;
  esac
}

# kr_ctr_name IMAGE: print the name for ctr, which completes none: that of the CRI plugin, unless the store only has the
# name as it is given.
kr_ctr_name() {
  set -- "$1" "$(kr_cri_name "$1")"
  [ "$1" != "$2" ] || { echo "$1"; return; }
  kr_rt_images 2>/dev/null | awk -v given="$1" -v full="$2" '
    { stored[$1] = 1 }
    END { if ((given in stored) && !(full in stored)) print given; else print full }'
}

kr_rt_answers() { if kr_have ctr; then kr_ctr 10 version; else kr_runtime_active; fi; }
# containerd answers even if it could not load its CRI plugin.
kr_rt_serves_kubelet() { ! kr_have ctr || kr_ctr 10 plugins ls | grep -qE '^io\.containerd\.grpc\.v1 +cri .* ok *$'; }
kr_rt_before_start() { :; }

kr_rt_find_client() { if kr_cri_answers; then KR_CLIENT=crictl; else kr_have ctr && KR_CLIENT=ctr; fi; }
kr_rt_running() {
  if [ "$KR_CLIENT" = crictl ]; then kr_cri_running "$1"; return; fi
  kr_ctr 40 containers ls -q "labels.\"io.kubernetes.container.name\"==\"$1\",$KR_IN_KUBE_SYSTEM" 2>/dev/null |
    grep -Fx -e "$(kr_ctr_tasks)"
}
kr_rt_stop() {
  if [ "$KR_CLIENT" = crictl ]; then kr_cri_stop "$@"; return; fi
  kr_ctr 40 tasks kill -s TERM "$1" >/dev/null 2>&1
  kr_wait "${2:-30}" "the container to exit after TERM" kr_ctr_ended "$1" ||
    kr_ctr 40 tasks kill -s KILL "$1" >/dev/null 2>&1
}
kr_rt_containers() { kr_ctr 30 containers ls -q; }
kr_rt_of_pods() {
  local tasks listed
  tasks=$(kr_ctr 10 tasks ls) &&
    listed=$(kr_ctr 10 containers ls -q 'labels."io.cri-containerd.kind"==container') || return 1
  printf '%s\n' "$listed" "$tasks" | awk 'NF == 1 { own[$1] } $3 == "RUNNING" && $1 in own { print $1, $2 }'
}
# Only the CRI plugin's own record has the stop signal of the image. crictl does not show it.
kr_rt_describe() {
  printf '{"pid":%s,"cri":%s}\n' "$2" "$(kr_ctr 10 containers info "$1" | awk -F '"' '
    $2 == "io.cri-containerd.container.metadata" { is_next = 1 }
    is_next && tolower($2) == "value" { print $4; exit }' | base64 -d)"
}
kr_rt_sandbox() {
  local id
  id=$(kr_ctr 10 containers ls -q 'labels."io.cri-containerd.kind"==sandbox,labels."io.kubernetes.pod.uid"=='"\"$1\"" |
    head -n 1)
  [ -n "$id" ] && kr_ctr 10 containers info "$id"
}
# ctr forgets an exit code with the task. The CRI plugin keeps it in a file, whose times are in nanoseconds.
kr_rt_endings() {
  local id file
  kr_lookup "$(kr_toml /etc/containerd/config.toml)" root
  for id; do
    file=${KR_PICK:-/var/lib/containerd}/io.containerd.grpc.v1.cri/containers/$id/status
    if [ -f "$file" ]; then
      sed -n 's/.*"FinishedAt":\([0-9]*\)[0-9]\{9\},"ExitCode":\([-0-9]*\).*/'"$id"' \2 \1/p' "$file"
      echo
    elif kr_have crictl; then
      kr_cri_endings "$id"
    fi
  done
}
kr_rt_exec() {
  local exec_limit
  exec_limit=$1
  shift
  kr_ctr "$exec_limit" tasks exec --exec-id "kuberevive-$$" "$@"
}
kr_rt_start() { kr_ctr 60 run -d --null-io "$(kr_ctr_name "$1")" "$2"; }
kr_rt_runs() { kr_ctr_tasks | grep -qxF -e "$1"; }
kr_rt_run() { kr_ctr 30 run --rm "$(kr_ctr_name "$1")" "$2" "$3" "$4"; }
kr_rt_discard() { { kr_ctr 30 tasks rm -f "$1"; kr_ctr 30 containers rm "$1"; } >/dev/null 2>&1 || :; }

kr_rt_images() { kr_ctr 20 images ls -q; }
kr_rt_system_images() { kr_ctr 20 containers ls "$KR_IN_KUBE_SYSTEM" | awk 'NR > 1 { print $2 }'; }
kr_rt_used_images() { kr_ctr 20 containers ls 2>/dev/null | awk 'NR > 1 { print $2 }'; }
kr_rt_has() { kr_ctr 20 images ls -q "name==$(kr_ctr_name "$1")" 2>/dev/null | grep -q .; }
# The CRI plugin gives each image its ID as one more name.
kr_rt_id() { kr_rt_names "$1" | grep '^sha256:' | head -n 1; }
kr_rt_names() {
  kr_ctr 20 images ls 2>/dev/null | awk -v name="$(kr_ctr_name "$1")" '
    { digest[$1] = $3 }
    END { if (name in digest) for (each in digest) if (digest[each] == digest[name]) print each }'
}
kr_rt_export() { kr_ctr 86400 images export "$2" "$(kr_ctr_name "$1")"; }
kr_rt_import() { kr_ctr 86400 images import "$1"; }
# Only the CRI plugin knows the mirrors and the credentials.
kr_rt_pull() { if kr_cri_answers; then kr_cri_pull "$1"; else kr_ctr 600 images pull "$(kr_cri_name "$1")"; fi; }
kr_rt_tag() { kr_ctr 20 images tag "$(kr_ctr_name "$1")" "$2"; }
kr_rt_extract() {
  kr_ctr 60 images mount "$(kr_ctr_name "$1")" "$2" >/dev/null 2>&1 || return 1
  "$3"
  kr_ctr 60 images unmount --rm "$2" >/dev/null 2>&1 || umount "$2"
}
# The labels of the blobs name an image's parts, also if a blob is damaged. Only the snapshot of a container tells the
# directories of its layers without a change on the node.
kr_rt_layers() {
  local index blobs top holder lower
  index=$(kr_ctr 20 images ls "name==$2" 2>/dev/null | awk 'NR == 2 { print $3 }')
  blobs=$(kr_ctr 30 content ls | grep -F -e "$2" -e "${index:-$2}") || return 1
  top=$(printf '%s\n' "$blobs" | sed -n "/^$2/s/.*gc.ref.snapshot.$CONTAINERD_SNAPSHOTTER=\([^,]*\).*/\1/p")
  holder=$(kr_ctr 30 snapshots ls | awk -v top="$top" '$2 == top && $3 == "Active" { print $1; exit }')
  lower=$(kr_ctr 20 snapshots mounts / "${holder:-none}" | sed -n 's/.*lowerdir=\([^,]*\).*/\1/p')
  kr_lookup "$(kr_toml /etc/containerd/config.toml)" root
  [ -z "$lower" ] || KR_PICK=${lower%%/io.containerd.snapshotter.*}
  printf '%s\n' "$blobs" | awk -v id="$2" -v lower="$lower" \
    -v store="${KR_PICK:-/var/lib/containerd}/io.containerd.content.v1.content/blobs/sha256/" '
    { print "record - -", store substr($1, 8) }
    !n && index($0, "gc.ref.content.config=" id) {
      for (i = split($NF, label, ","); i; i--) if (sub(/.*gc.ref.content.l./, "", label[i])) {
        number = label[i] + 1; blob[number] = store substr(label[i], index(label[i], ":") + 1)
        if (number > n) n = number
      }
    }
    END {
      if (unpacked = split(lower, directory, ":")) n = unpacked
      for (i = n; i; i--) print "layer", i, (unpacked ? directory[n - i + 1] : "-"), (i in blob ? blob[i] : "-")
    }'
}
# The CRI plugin reads an image again whenever its record is written.
kr_rt_reread() { kr_ctr 20 images label "$(kr_ctr_name "$1")" io.cri-containerd.image=managed; }
kr_rt_users() {
  local listed tasks
  listed=$(kr_ctr 30 containers ls 2>/dev/null) && tasks=$(kr_ctr 30 tasks ls 2>/dev/null) || return 1
  KR_USERS=$(printf '%s\n' "$listed" | awk -v names=" $(kr_rt_names "$1" | tr '\n' ' ')" \
    'index(names, " " $2 " ") { print $1 }')
  KR_OWN_USERS=$KR_USERS
  KR_BUSY_USERS=$(printf '%s\n' "$tasks" | awk '/RUNNING/ { print $1 }' | grep -Fx -e "$KR_USERS") || :
}
# The container records must stay: the CRI plugin does not start with a sandbox whose container is gone.
kr_rt_remove_users() { false; }
kr_rt_remove() {
  local holder
  for holder in $KR_USERS; do kr_ctr 30 snapshots rm "$holder"; done
  # shellcheck disable=SC2046 # names without blanks
  kr_ctr 120 images rm --sync $(kr_rt_names "$1")
}
kr_rt_keep() { kr_ctr 20 images label "$(kr_ctr_name "$1")" io.cri-containerd.pinned=pinned; }
kr_rt_pin() {
  local labels
  set -- "$(kr_ctr_name "$1")"
  labels=$(kr_ctr 10 images ls "name==$1") || return 1
  case $labels in *io.cri-containerd.pinned=pinned*) return 0 ;; esac
  kr_ctr 10 images label "$1" io.cri-containerd.pinned=pinned kuberevive.held=yes
}
kr_rt_unpin() {
  set -- "$(kr_ctr_name "$1")"
  kr_ctr 10 images ls "name==$1" | grep -qF kuberevive.held=yes || return 0
  kr_ctr 10 images label "$1" io.cri-containerd.pinned= kuberevive.held=
}
