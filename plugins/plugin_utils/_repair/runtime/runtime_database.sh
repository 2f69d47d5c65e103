# shellcheck shell=sh
# Move corrupted data of KR_ARG_DAEMON (containerd or docker) into a subdirectory of its data directory KR_ARG_ROOT, and
# start the runtime. KR_ARG_PART: a pattern of the paths to move. If it is empty, the directories of all plugins of
# containerd are moved, which are useless without the databases; files of other programs beside them stay.
# KR_ARG_SHARED: the operator accepts that images, and containers of others such as nerdctl, are lost.
# KR_ARG_SUPPLIED: another node has the images. KR_ARG_ADDRESSES: where host-local keeps the addresses of pods.
# KR_ARG_RECORDS: move nothing, and only remove the records that containerd's CRI plugin cannot load.
# If the runtime does not start, report its crash.
# Needs: kubelet_lib.sh runtime_lib.sh runtime_records.sh whole_store.sh
# Optional: addresses daemon docker_root part records root shared supplied unit
KR_OLD_DATA=$KR_ARG_ROOT/kuberevive-$KR_RUN

# kr_refuse_loss CODE TEXT: refuse, and name the consent that would accept the loss.
kr_refuse_loss() {
  kr_value consent runtime.database_corrupted
  kr_refuse "$1" "$2: allow runtime.database_corrupted"
}

# kr_of_kubernetes_only: refuse if the move could cost containers of other owners, or images that no other node has.
kr_of_kubernetes_only() {
  local directory file
  for directory in "$KR_ARG_ROOT"/io.containerd.runtime.v2.task/*; do
    case $KR_ARG_UNIT:${directory##*/} in
      containerd:k8s.io | docker:moby | docker:plugins.moby | *:'*') continue ;;
    esac
    kr_refuse_loss other_owner "containerd also has the namespace ${directory##*/}, which would lose its containers"
  done
  [ "$KR_ARG_UNIT" = docker ] || return 0
  # Docker keeps its containers and images itself, unless it uses the image store of containerd.
  set -- "$KR_ARG_ROOT"/io.containerd.snapshotter.*/snapshots/* \
    "$KR_ARG_ROOT"/containerd/daemon/io.containerd.snapshotter.*/snapshots/*
  case $KR_ARG_PART in
    buildkit) return 0 ;;
    '' | containerd)
      [ -e "$1" ] || [ -e "$2" ] || return 0
      [ -n "$KR_ARG_SUPPLIED" ] ||
        kr_refuse_loss no_images "Docker would lose its images, which no other node has"
      ;;
  esac
  for file in "$KR_ARG_DOCKER_ROOT"/containers/*/config.v2.json; do
    grep -qs '"Labels"' "$file" && ! grep -Eq '"(io.kubernetes.pod.name|kuberevive.held)"' "$file" || continue
    file=${file%/*}
    kr_refuse_loss other_owner "the container ${file##*/} is not one of Kubernetes, and may need what is moved"
  done
}

kr_stop_daemons() {
  local units unit
  units=containerd.service
  if [ "$KR_ARG_UNIT" = docker ]; then
    # A kubelet that waits for Docker does not react to SIGTERM, nor does a Docker that waits for its containerd.
    for unit in kubelet.service docker.service; do
      kr_limit 10 systemctl stop --no-block "$unit"
      kr_limit 10 systemctl kill --kill-who=main -s KILL "$unit"
    done
    kr_limit 60 systemctl stop docker.socket
    units=docker.service
    [ "$KR_ARG_DAEMON" = docker ] || units="$units containerd.service"
  fi </dev/null >/dev/null 2>&1
  kr_stop_kubelet
  for unit in $units; do
    kr_limit 100 systemctl stop "$unit" </dev/null >/dev/null 2>&1 || kr_fail "$unit could not be stopped"
  done
}

# kr_free_addresses: release the pods' IP addresses, because no sandbox is left that could give its address back.
kr_free_addresses() {
  set -- "$KR_ARG_ADDRESSES"/*[.:]*[.:]*
  [ "$KR_ARG_UNIT" = containerd ] && [ -n "$KR_ARG_ADDRESSES" ] && [ -f "$1" ] || return 0
  mkdir -p "$KR_OLD_DATA/addresses" && mv "$@" "$KR_OLD_DATA/addresses/" && kr_did "freed $# addresses of its pods"
}

# kr_may_move PATH…: refuse unless these paths can be moved.
kr_may_move() {
  # The runtime would forget running containers, and the kubelet would start all of them a second time.
  if kr_shims; then
    kr_refuse containers_run \
      "containers of this node are still running, and $KR_ARG_DAEMON would no longer know them: reboot the node first"
  fi
  [ -e "$1" ] || kr_refuse not_there "$1 does not exist: $KR_ARG_DAEMON has its data in another directory"
  if [ "$KR_ARG_UNIT" = containerd ]; then
    # The old images stay beside the new ones, and no garbage collection of the kubelet sees them.
    kr_room "$KR_ARG_ROOT" 1048576 102400 "a second copy of the images"
  fi
  [ -n "$KR_ARG_SHARED" ] || kr_of_kubernetes_only # last, because it asks for consent
}

# kr_move_data PATH…: move these paths away, and start the runtime.
kr_move_data() {
  local directory target began
  kr_stop_daemons
  for directory; do
    target=$KR_OLD_DATA${directory#"$KR_ARG_ROOT"}
    [ ! -e "$target" ] || kr_fail "$directory was replaced in this run, and is corrupted again"
    { mkdir -p "${target%/*}" && mv "$directory" "$target"; } || kr_fail "could not move $directory to $KR_OLD_DATA"
  done
  kr_journal "aside $KR_ARG_ROOT $KR_OLD_DATA"
  kr_did "moved $KR_ARG_ROOT/${KR_ARG_PART:-io.containerd.*} to $KR_OLD_DATA"
  kr_to_do "delete $KR_OLD_DATA when everything is running"
  kr_free_addresses
  began=$(date +%s)
  (kr_runtime_up start) </dev/null || {
    kr_report_crash "$began"
    exit 4
  }
}

kr_need_whole_store "$KR_ARG_UNIT"
# shellcheck disable=SC2086 # a pattern
set -- "$KR_ARG_ROOT"/${KR_ARG_PART:-io.containerd.*}
if [ -n "${KR_ARG_RECORDS:-}" ]; then kr_may_remove_records; else kr_may_move "$@"; fi
kr_no_obstacle
if [ -n "${KR_ARG_RECORDS:-}" ]; then kr_remove_records; else kr_move_data "$@"; fi
