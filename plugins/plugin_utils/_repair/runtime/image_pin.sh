# shellcheck shell=sh
# Pin the images of a held manifest: they look unused, and the kubelet would delete them from a disk that is 85 % full.
# If the runtime (KR_ARG_RUNTIME) cannot pin them, go on: the hold matters more.
# Needs: whole_store.sh
# Optional: runtime

# kr_pin MANIFEST: pin the manifest's images.
kr_pin() {
  local pinned
  kr_store_is_whole "${KR_ARG_RUNTIME:-}" || return 0
  for pinned in $(kr_images_in "$1"); do kr_rt_pin "$pinned"; done >/dev/null 2>&1 || :
}

# kr_unpin MANIFEST: unpin only the images that kr_pin has pinned.
kr_unpin() {
  local pinned
  kr_store_is_whole "${KR_ARG_RUNTIME:-}" || return 0
  for pinned in $(kr_images_in "$1"); do kr_rt_unpin "$pinned"; done >/dev/null 2>&1 || :
}
