# shellcheck shell=sh
# Images in the store of the node's container runtime (KR_ARG_RUNTIME, at KR_ARG_SOCKET). KR_ARG_DO:
# pack    KR_ARG_IMAGE into a file; says nothing if the image is not there, or for another processor (KR_ARG_MACHINE)
# load    the images in KR_ARG_FILE into the store
# drop    takes KR_ARG_FILE away
# system  says which images the containers of kube-system have, and the pause images
# pause   says which pause image is there
# there   says whether KR_ARG_IMAGE is there, and the processor

kr_ctr() {
  kr_most=$1
  shift
  kr_limit "$kr_most" ctr -a "$KR_ARG_SOCKET" -n k8s.io images "$@" </dev/null
}

kr_there() {
  case $KR_ARG_RUNTIME in
    docker) kr_limit 20 docker image inspect "$KR_ARG_IMAGE" </dev/null ;;
    *) kr_ctr 20 ls -q "name==$KR_ARG_IMAGE" | grep . ;;
  esac >/dev/null 2>&1
}

kr_pause_images() {
  case $KR_ARG_RUNTIME in
    docker) kr_limit 20 docker images --format '{{.Repository}}:{{.Tag}}' ;;
    containerd) kr_ctr 20 ls -q ;;
    *) kr_limit 20 crictl --runtime-endpoint "unix://$KR_ARG_SOCKET" images | awk '{ print $1 ":" $2 }' ;;
  esac 2>/dev/null | grep -E '/pause(-[a-z0-9]+)?:[0-9][0-9.]*$'
}

kr_pause() { kr_value image "$(kr_pause_images | head -n 1)"; }

kr_pack() {
  [ "$(uname -m)" = "$KR_ARG_MACHINE" ] && kr_there || return 0
  kr_v=$(kr_backup_dir)
  case $kr_v in
    /var/lib/kuberevive/*) ;;
    *) kr_refuse no_room "there is no disk space for a copy of $KR_ARG_IMAGE" ;;
  esac
  # Of runs that were killed.
  find /var/lib/kuberevive -name 'image-*.tar' -mmin +60 -exec rm -f {} + 2>/dev/null
  # Half a GiB; below a tenth kubelet evicts pods.
  kr_room "$kr_v" 524288 "$(($(kr_df "$kr_v" 2) / 10))" "a copy of $KR_ARG_IMAGE"
  kr_file=$kr_v/image-$$.tar
  case $KR_ARG_RUNTIME in
    docker) kr_limit 240 docker save -o "$kr_file" "$KR_ARG_IMAGE" </dev/null 2>&1 ;;
    *) kr_ctr 240 export "$kr_file" "$KR_ARG_IMAGE" 2>&1 ;;
  esac || { rm -f "$kr_file"; kr_fail "$KR_ARG_IMAGE could not be exported"; }
  kr_value file "$kr_file"
}

kr_import() {
  case $KR_ARG_RUNTIME in
    docker) kr_limit 240 docker load -i "$KR_ARG_FILE" </dev/null ;;
    *) kr_ctr 240 import "$KR_ARG_FILE" ;;
  esac >/dev/null
}

kr_load() {
  kr_said=$(kr_import 2>&1) ||
    kr_fail "the copy of $KR_ARG_IMAGE could not be imported: $(printf '%s\n' "$kr_said" | tail -n 1)"
  kr_there || kr_fail "$KR_ARG_IMAGE is not there after its import"
  # The kubelet's garbage collection leaves it then: no registry could give it back.
  [ "$KR_ARG_RUNTIME" = docker ] || kr_ctr 20 label "$KR_ARG_IMAGE" io.cri-containerd.pinned=pinned >/dev/null 2>&1 ||
    kr_note "$KR_ARG_IMAGE could not be pinned"
  kr_journal "image $KR_ARG_IMAGE"
  kr_did "copied $KR_ARG_IMAGE from $KR_ARG_PEER"
}

kr_system() {
  kr_names=$({
    kr_limit 20 ctr -a "$KR_ARG_SOCKET" -n k8s.io containers ls \
      'labels."io.kubernetes.pod.namespace"==kube-system' </dev/null | awk 'NR > 1 { print $2 }'
    kr_pause_images
  } | sort -u | tr '\n' ' ')
  kr_value images "$kr_names"
}

kr_said_there() {
  kr_value machine "$(uname -m)"
  ! kr_there || kr_value there yes
}

kr_drop() { rm -f "$KR_ARG_FILE"; }

case $KR_ARG_DO in there) kr_said_there ;; *) "kr_$KR_ARG_DO" ;; esac
