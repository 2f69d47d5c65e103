# shellcheck shell=sh
# While a manifest is held, its images look unused, and the kubelet deletes them from a disk that is 85 % full. They
# are pinned if the runtime (KR_ARG_RUNTIME, at KR_ARG_SOCKET) can do it: the hold matters more.

kr_pins_of() { kr_limit 10 docker ps -aq --filter "label=kuberevive.held=$1"; }

# kr_pin MANIFEST: Docker has no pins, but keeps the image of a container, also of one that never starts.
kr_pin() {
  for kr_pinned in $(kr_images_in "$1"); do
    case ${KR_ARG_RUNTIME:-} in
      containerd)
        kr_labels=$(kr_ctr 10 images ls "name==$kr_pinned") || continue
        case $kr_labels in *io.cri-containerd.pinned=pinned*) continue ;; esac
        kr_ctr 10 images label "$kr_pinned" io.cri-containerd.pinned=pinned kuberevive.held=yes ;;
      docker)
        kr_limit 10 docker image inspect "$kr_pinned" && [ -z "$(kr_pins_of "$kr_pinned")" ] &&
          kr_limit 10 docker create --network none --label "kuberevive.held=$kr_pinned" "$kr_pinned" held ;;
    esac
  done </dev/null >/dev/null 2>&1 || :
}

# kr_unpin MANIFEST: only what kr_pin has pinned.
kr_unpin() {
  for kr_pinned in $(kr_images_in "$1"); do
    case ${KR_ARG_RUNTIME:-} in
      containerd)
        kr_ctr 10 images ls "name==$kr_pinned" | grep -F kuberevive.held=yes &&
          kr_ctr 10 images label "$kr_pinned" io.cri-containerd.pinned= kuberevive.held= ;;
      docker) for kr_holder in $(kr_pins_of "$kr_pinned"); do kr_limit 10 docker rm -v "$kr_holder"; done ;;
    esac
  done </dev/null >/dev/null 2>&1 || :
}
