# shellcheck shell=sh
# While a manifest is held, its images look unused, and the kubelet deletes them from a disk that is 85 % full. They
# are pinned if the runtime (KR_ARG_RUNTIME) can do it: the hold matters more.
# Optional: runtime

# kr_pin MANIFEST
kr_pin() { for kr_pinned in $(kr_images_in "$1"); do kr_rt_pin "$kr_pinned"; done >/dev/null 2>&1 || :; }

# kr_unpin MANIFEST: only what kr_pin has pinned.
kr_unpin() { for kr_pinned in $(kr_images_in "$1"); do kr_rt_unpin "$kr_pinned"; done >/dev/null 2>&1 || :; }
