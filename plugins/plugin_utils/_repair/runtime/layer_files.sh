# shellcheck shell=sh
# Writes the damaged files of an image's layer again. KR_ARG_FILES are their names in KR_ARG_DIRECTORY. KR_ARG_DO:
# pack    put these files into an archive, and report its path
# unpack  replace these files with those in KR_ARG_ARCHIVE, which is the layer's blob or what another node has packed
#         With KR_ARG_ARE_BLOBS, the runtime then reads the records of KR_ARG_IMAGE again
# A container that runs keeps the files that it has opened.
# Writes only: files of an image that differ from the image.
# Needs: layer_lib.sh whole_store.sh
# Requires: do runtime
# Optional: archive are_blobs directory files image source

# kr_layer_tar ARGUMENT…: run tar on the files. The capabilities of a program are an extended attribute.
kr_layer_tar() {
  printf '%s\n' "$KR_ARG_FILES" | kr_inside "$KR_ARG_DIRECTORY" | tr '\n' '\000' |
    tar "$@" -C "$KR_ARG_DIRECTORY" --numeric-owner --xattrs --xattrs-include=security.capability \
      '--xattrs-include=user.*' --no-recursion --no-wildcards --no-unquote --null -T -
}

kr_layer_pack() {
  local kib archive
  kr_has_gnu_tar || kr_refuse no_tar "GNU tar is not installed"
  kr_need_backups
  kib=$(printf '%s\n' "$KR_ARG_FILES" | tr '\n' '\000' | (cd "$KR_ARG_DIRECTORY" && xargs -0 du -k --) |
    awk '{ sum += $1 } END { print sum + 1 }')
  kr_room "$KR_BACKUP" "$kib" "" "a copy of the files"
  archive=$KR_BACKUP/image-$$.tar
  kr_bulk "copy of the files" $((kib * 1024)) kr_layer_tar -cf "$archive" ||
    { rm -f "$archive"; kr_fail "the files of $KR_ARG_DIRECTORY could not be packed"; }
  kr_value file "$archive"
}

# The directories that the power cut has lost must be open to the container's user.
kr_layer_extract() { umask 022; kr_layer_tar -xpf "$KR_ARG_ARCHIVE"; }

kr_layer_unpack() {
  local bytes
  kr_need_whole_store "$KR_ARG_RUNTIME"
  kr_has_gnu_tar || kr_refuse no_tar "GNU tar is not installed, so no file of $KR_ARG_IMAGE can be unpacked"
  (umask 022 && mkdir -p "$KR_ARG_DIRECTORY") || kr_fail "could not create $KR_ARG_DIRECTORY"
  kr_largest "$KR_ARG_ARCHIVE"
  bytes=$KR_DONE
  kr_room "$KR_ARG_DIRECTORY" $((bytes / 1024 + 1)) "" "unpacking files of $KR_ARG_IMAGE"
  kr_journal "layer $KR_ARG_DIRECTORY"
  kr_bulk "unpacking of $KR_ARG_IMAGE" "$bytes" kr_layer_extract >&2 ||
    kr_fail "the files of $KR_ARG_IMAGE could not be unpacked to $KR_ARG_DIRECTORY"
  kr_flush_tree "$KR_ARG_DIRECTORY"
  kr_did "wrote the damaged files of $KR_ARG_IMAGE in $KR_ARG_DIRECTORY again, from $KR_ARG_SOURCE"
  [ -z "${KR_ARG_ARE_BLOBS:-}" ] || kr_rt_reread "$KR_ARG_IMAGE" >/dev/null 2>&1 ||
    kr_note "the runtime may only see $KR_ARG_IMAGE after its restart"
}

"kr_layer_$KR_ARG_DO"
