# shellcheck shell=sh disable=SC2153 # KR_ARG_DO and KR_ARG_ID are both given
# Manage the images of the node's container runtime (KR_ARG_RUNTIME, at KR_ARG_SOCKET). KR_ARG_DO is one of:
# pack    export KR_ARG_IMAGE to a file, if it is there and the processor is KR_ARG_MACHINE; its ID must be KR_ARG_ID
# load    import the images in KR_ARG_FILE
# replace replace the damaged KR_ARG_IMAGE with KR_ARG_FILE; stop the kubelet meanwhile, unless the manifest is held
# pull    pull KR_ARG_IMAGE from its registry, unless it is there; a failure is only noted
# test    fail if a container of the pause image KR_ARG_IMAGE exits right after its start
# finish  note that all images that can be copied have been
# drop    remove KR_ARG_FILE
# system  report the images of the containers of kube-system, and the pause images
# used    report the images of all containers, and the pause images
# pause   report the pause images
# etcd    report the images of etcd
# lacking report the missing images of KR_ARG_MANIFEST and of the manifests in KR_ARG_HELD_DIR, and damaged held ones
# there   report whether KR_ARG_IMAGE is there, its ID, and the processor
# KR_ARG_ONLY: the image is for a held manifest, and no other images have to follow.
# KR_ARG_OWN: the image is of an application that the node had before, and is not pinned.
# Needs: kubelet_lib.sh whole_store.sh
# Requires: do runtime
# Optional: apiserver_manifest file held_dir id image machine manifest only own peer

kr_there() { kr_rt_has "$KR_ARG_IMAGE"; }
kr_images() { kr_rt_images 2>/dev/null; }

kr_pause_images() { kr_images | grep -E '/(mirrored-)?pause(-[a-z0-9]+)?:v?[0-9][0-9.]*(-[a-z0-9.-]+)?$'; }

kr_etcd() { kr_value images "$(kr_images | grep -E '/etcd:v?[0-9]' | tr '\n' ' ')"; }

kr_pause() {
  # shellcheck disable=SC2046 # names without blanks
  set -- $(kr_pause_images)
  kr_value image "${1:-}"
  kr_value images "$*"
}

kr_pack() {
  local run_dir file spare turn
  [ "$(uname -m)" = "$KR_ARG_MACHINE" ] && kr_there || return 0
  [ -z "${KR_ARG_ID:-}" ] || [ "$(kr_rt_id "$KR_ARG_IMAGE")" = "$KR_ARG_ID" ] ||
    kr_refuse differs "its $KR_ARG_IMAGE has another ID"
  run_dir=$(kr_backup_dir)
  case $run_dir in
    /var/lib/kuberevive/*) ;;
    *) kr_refuse no_room "there is no disk space for a copy of $KR_ARG_IMAGE" ;;
  esac
  # Remove the exports that killed runs have left. Saved files lie deeper, and may have any name.
  find /var/lib/kuberevive -maxdepth 2 -name 'image-*.tar' -mmin +60 -exec rm -f {} + 2>/dev/null
  kr_room "$run_dir" 524288 102400 "a copy of $KR_ARG_IMAGE"
  file=$run_dir/image-$$.tar
  spare=$(($(kr_df "$run_dir" 4) - $(kr_must_stay "$run_dir" 524288 102400)))
  for turn in 1 2 3 4 5 6; do
    if [ "$turn" -eq 6 ] || ! kr_export "$file" "$spare"; then
      rm -f "$file"
      kr_fail "$KR_ARG_IMAGE could not be exported into the $(kr_mib "$spare") that the disk can spare"
    fi
    # On a busy node, ctr 2.3 ended 8 of 100 exports without an error before it had written everything.
    if ! kr_have tar || kr_whole "$file"; then break; fi
  done
  kr_value file "$file"
}

# kr_whole FILE: succeed if the archive is complete. An archive ends with two empty blocks, but so does each layer in
# it; so also look for the index or manifest, which follows the layers.
kr_whole() {
  [ "$(tail -c 1024 "$1" | tr -d '\000' | wc -c)" -eq 0 ] &&
    tar -tf "$1" 2>/dev/null | grep -Eqx '(index|manifest)\.json'
}

# kr_image_bulk ARG…: run kr_bulk with a longer stall limit. The daemon does the work, so its client may seem idle for
# long: Docker packs and unpacks the layers first and last.
kr_image_bulk() (
  KR_STALL=240
  kr_bulk "$@"
)

# kr_export FILE KIB: fail if the file would grow beyond that size. An application's image may have many gigabytes, and
# the kubelet of a healthy node would evict its pods.
kr_export() (
  ulimit -f $(($2 * 2)) 2>/dev/null # in blocks of 512 bytes; it only fails if a lower limit is in force
  kr_image_bulk "export of $KR_ARG_IMAGE" 0 kr_rt_export "$KR_ARG_IMAGE" "$1" >&2
)

kr_import() {
  kr_largest "$KR_ARG_FILE"
  kr_image_bulk "import of $KR_ARG_IMAGE" "$KR_DONE" kr_rt_import "$KR_ARG_FILE" >/dev/null
}

# kr_orphans ERROR: move away the snapshot directories that containerd does not know. Fail unless ERROR says that the
# directory of the next snapshot exists; then containerd knows neither that one nor a later one. Only move old
# directories: containerd removes the one that was in its way if it can, and may have made new ones since.
kr_orphans() {
  local first numbers number target
  first=$(printf '%s\n' "$1" |
    sed -n 's|.* \(/[^ ]*/io.containerd.snapshotter.v1.[a-z-]*/snapshots/[0-9][0-9]*\): file exists.*|\1|p')
  [ -n "$first" ] && [ -d "${first%/*}" ] || return 1
  numbers=$(find "${first%/*}"/* -prune -mmin +1 |
    awk -F/ -v first="${first##*/}" '$NF ~ /^[0-9]+$/ && $NF + 0 >= first + 0 { print $NF }' | sort -rn)
  [ -n "$numbers" ] || return 0
  for number in $numbers; do
    ! grep -qF "${first%/*}/$number/" /proc/mounts ||
      kr_refuse in_use "${first%/*}/$number is mounted, although containerd does not know it: reboot the node"
  done
  target=${first%/io.containerd.snapshotter.*}/kuberevive-$KR_RUN/snapshots-$$ # on the same disk
  for number in $numbers; do
    { mkdir -p "$target" && mv "${first%/*}/$number" "$target/"; } || kr_fail "could not move snapshots to $target"
  done
  kr_journal "aside ${first%/*} $target"
  kr_did "moved $first and later snapshots, which containerd does not know, to $target"
}

# kr_past_orphans COMMAND: run a command that makes snapshots, and retry after moving orphans out of its way. Set
# KR_LAST_WORDS to the last line of its error.
kr_past_orphans() {
  local tries said
  tries=3
  until said=$("$1" 2>&1); do
    tries=$((tries - 1)) KR_LAST_WORDS=$(printf '%s\n' "$said" | grep -v -e "--help'" | tail -n 1)
    [ "$tries" -gt 0 ] && kr_orphans "$said" || return 1
  done
}

kr_load() {
  [ -n "${KR_ARG_ONLY:-}" ] || kr_mark_unfinished images
  kr_past_orphans kr_import || kr_fail "the copy of $KR_ARG_IMAGE could not be imported: $KR_LAST_WORDS"
  kr_there || kr_fail "$KR_ARG_IMAGE is not there after its import"
  # Pin the image against the kubelet's garbage collection: no registry could give it back.
  [ -n "${KR_ARG_OWN:-}" ] || kr_rt_keep "$KR_ARG_IMAGE" >/dev/null 2>&1 || kr_note "$KR_ARG_IMAGE could not be pinned"
  kr_journal "image $KR_ARG_IMAGE"
  kr_did "copied $KR_ARG_IMAGE from $KR_ARG_PEER"
}

kr_pull() {
  local said
  ! kr_there || return 0
  if said=$(kr_rt_pull "$KR_ARG_IMAGE" 2>&1); then kr_did "pulled $KR_ARG_IMAGE"
  else kr_note "$KR_ARG_IMAGE could not be pulled: $(printf '%s\n' "$said" | tail -n 1 | kr_redact 200)"; fi
}

kr_list_users() {
  kr_rt_users "$KR_ARG_IMAGE" "$KR_ARG_ID" || kr_refuse no_list "the containers of this node could not be listed"
  [ "$KR_OWN_USERS" = "$KR_USERS" ] || kr_refuse other_owner "a container of $KR_ARG_IMAGE is not one of Kubernetes"
}

# kr_users: list the image's containers, and refuse if one keeps running. Even a broken container runs for a moment.
kr_users() {
  local was_busy
  kr_list_users
  for _ in 1 2 3 4 5; do
    [ -n "$KR_BUSY_USERS" ] || return 0
    was_busy=$KR_BUSY_USERS
    kr_between_polls
    kr_list_users
    KR_BUSY_USERS=$(printf '%s\n' "$KR_BUSY_USERS" | grep -Fx -e "$was_busy") || return 0
  done
  kr_refuse in_use "containers of $KR_ARG_IMAGE are running and keep its layers: reboot the node"
}

# kr_remove_users: remove the image's containers, repeatedly: Docker still creates and starts those that the kubelet
# asked for before it was stopped.
kr_remove_users() {
  local said
  for _ in 1 2 3 4 5; do
    said=$(kr_rt_remove_users) || return 0
    [ -z "$said" ] || kr_did "removed exited containers of the damaged $KR_ARG_IMAGE"
    kr_users
  done
}

# kr_replace: remove the damaged image, then import its copy. An import alone would keep the damaged layers.
kr_replace() {
  local old_names name
  kr_users
  if [ -z "${KR_ARG_ONLY:-}" ]; then
    if [ -n "${KR_ARG_OWN:-}" ]; then KR_ARG_ONLY=yes; else kr_mark_unfinished images; fi
    kr_trap_signals
    trap kr_start_kubelet EXIT
    kr_stop_kubelet
    kr_users
  fi
  kr_remove_users
  kr_journal "image_removed $KR_ARG_IMAGE $KR_ARG_ID"
  kr_did "removed the damaged $KR_ARG_IMAGE"
  old_names=$(kr_rt_names "$KR_ARG_IMAGE" "$KR_ARG_ID" 2>/dev/null)
  kr_rt_remove "$KR_ARG_IMAGE" "$KR_ARG_ID" >/dev/null 2>&1
  kr_load
  for name in $old_names; do
    kr_rt_tag "$KR_ARG_IMAGE" "$name" >/dev/null 2>&1 || : # may fail for a name that is there again
  done
}

kr_test_image_start() {
  kr_rt_discard kuberevive-pause
  kr_rt_start "$KR_ARG_IMAGE" kuberevive-pause
}

# kr_test_image: start a pause container, and fail if it has exited a second later, as a damaged program does.
# If it does not even start, that proves nothing: the kubelet may use another runtime or snapshotter than the default.
kr_test_image() {
  local said
  kr_past_orphans kr_test_image_start || {
    kr_rt_discard kuberevive-pause
    kr_note "could not tell whether $KR_ARG_IMAGE runs: $(kr_safe "$KR_LAST_WORDS")"
    return 0
  }
  sleep 1
  said=$(kr_rt_runs kuberevive-pause && echo runs)
  kr_rt_discard kuberevive-pause
  [ -n "$said" ] || kr_fail "a container of $KR_ARG_IMAGE exits right after its start"
  kr_value runs yes
  kr_note "a container of $KR_ARG_IMAGE runs"
}

kr_system() { kr_value images "$({ kr_rt_system_images; kr_pause_images; } | sort -u | tr '\n' ' ')"; }
kr_used() { kr_value images "$({ kr_pause_images; kr_rt_used_images; } | awk '!seen[$0]++' | tr '\n' ' ')"; }

kr_said_there() {
  kr_value machine "$(uname -m)"
  ! kr_there || { kr_value there yes; kr_value id "$(kr_rt_id "$KR_ARG_IMAGE")"; }
}

# kr_is_damaged PROGRAM MANIFEST: set KR_ARG_IMAGE to the held manifest's image, run it without network or mounts, and
# succeed if its program or a layer is damaged. Other errors prove nothing, not even a missing blob: ctr may use another
# snapshotter than the kubelet does.
kr_is_damaged() {
  local said
  KR_ARG_IMAGE=$(kr_images_in "$KR_ARG_HELD_DIR/${2##*/}" | head -n 1)
  [ -n "$KR_ARG_IMAGE" ] && kr_there && kr_store_is_whole "$KR_ARG_RUNTIME" || return 1
  kr_rt_discard kuberevive-version
  said=$(kr_rt_run "$KR_ARG_IMAGE" kuberevive-version "$1" --version 2>&1) && return 1
  kr_rt_discard kuberevive-version
  printf '%s\n' "$said" | grep -Eq -e "(/$1|user process caused)[: \"]+exec format error" \
    -e 'failed to stat parent|layer does not exist' \
    -e '/overlay2/(l|[0-9a-f]{64}(/diff|/link|/lower)?): (invalid argument|no such file|not a directory)'
}

kr_lacking() {
  local found
  found=
  for KR_ARG_IMAGE in $(kr_images_in "$KR_ARG_MANIFEST" "$KR_ARG_HELD_DIR"/*); do
    kr_there || found="$found $KR_ARG_IMAGE"
  done
  kr_value images "$found"
  ! kr_is_damaged etcd "$KR_ARG_MANIFEST" || kr_value damaged_etcd "$KR_ARG_IMAGE"
  ! kr_is_damaged kube-apiserver "$KR_ARG_APISERVER_MANIFEST" || kr_value damaged_apiserver "$KR_ARG_IMAGE"
}

kr_finish() {
  local home mark run_dir
  for home in $KR_BACKUP_ROOTS; do
    for mark in "$home"/*/unfinished-images; do
      [ -f "$mark" ] && kr_private "$home" || continue
      rm -f "$mark" || kr_fail "could not remove $mark"
      run_dir=${mark%/*}
      [ "${run_dir##*/}" = "$KR_RUN" ] || kr_did "finished the copy of images that run ${run_dir##*/} had begun"
    done
  done
}

kr_drop() { rm -f "$KR_ARG_FILE"; }

case $KR_ARG_DO in load | replace | pull | test) kr_need_whole_store "$KR_ARG_RUNTIME" ;; esac
case $KR_ARG_DO in there) kr_said_there ;; test) kr_test_image ;; *) "kr_$KR_ARG_DO" ;; esac
