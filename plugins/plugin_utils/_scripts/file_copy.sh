# shellcheck shell=sh
# A file of one node for another, in pieces, so that nobody needs the memory for all of it. KR_ARG_DO:
# seen    what KR_ARG_PATH is; nothing if it is no file, or empty
# piece   the KR_ARG_NUMBER-th MiB (counted from 0) and the KR_ARG_COUNT - 1 behind it
# take    KR_ARG_DATA behind what is in KR_ARG_STAGED; number 0 begins it again
# begins  refuses unless what is there begins with all of KR_ARG_PATH
# place   what is there becomes KR_ARG_PATH, if its hash is KR_ARG_SHA256
# With KR_ARG_PASSWORD, the pieces are encrypted.
# Writes only: what is missing or damaged, and named for a component of the same node.

kr_file_seen() {
  [ -s "$KR_ARG_PATH" ] && [ -f "$KR_ARG_PATH" ] || return 0
  kr_sum=$(sha256sum "$KR_ARG_PATH") && kr_value sha256 "${kr_sum%% *}"
  kr_value meta "$(stat -L -c '%s %a %U:%G' "$KR_ARG_PATH") $(uname -m)"
}

# kr_file_cipher -e|-d: as OpenSSL 1.0.2 to 3 all do it.
kr_file_cipher() {
  if [ -z "${KR_ARG_PASSWORD:-}" ]; then cat; return; fi
  KR_PASSWORD=$KR_ARG_PASSWORD openssl enc "$1" -aes-256-cbc -md sha256 -pass env:KR_PASSWORD 2>/dev/null
}

kr_file_piece() {
  kr_value piece "$(dd if="$KR_ARG_PATH" bs=1048576 skip="$KR_ARG_NUMBER" count="$KR_ARG_COUNT" 2>/dev/null |
    kr_file_cipher -e | base64 | tr -d '\n')"
}

kr_file_take() {
  if [ "$KR_ARG_NUMBER" = 0 ]; then
    mkdir -p "${KR_ARG_STAGED%/*}" || kr_fail "could not create ${KR_ARG_STAGED%/*}"
    kr_room "${KR_ARG_STAGED%/*}" "$((KR_ARG_SIZE / 1024 + 1))" "" "a copy of ${KR_ARG_PATH##*/}"
    : >"$KR_ARG_STAGED"
  fi
  printf %s "$KR_ARG_DATA" | base64 -d | kr_file_cipher -d >>"$KR_ARG_STAGED" || {
    rm -f "$KR_ARG_STAGED"
    kr_fail "could not write $KR_ARG_STAGED: no space, or the file system is read-only"
  }
}

kr_file_begins() {
  kr_sum=$(head -c "$(stat -L -c %s "$KR_ARG_PATH")" "$KR_ARG_STAGED" | sha256sum)
  [ "$kr_sum" != "$(sha256sum <"$KR_ARG_PATH")" ] || return 0
  rm -f "$KR_ARG_STAGED"
  kr_refuse differs "$KR_ARG_PATH is not the beginning of the other nodes' file: if it is whole, end it with a newline"
}

kr_file_place() {
  kr_sum=$(sha256sum "$KR_ARG_STAGED")
  if [ "${kr_sum%% *}" != "$KR_ARG_SHA256" ]; then
    rm -f "$KR_ARG_STAGED"
    kr_fail "$KR_ARG_PATH changed while it was copied"
  fi
  # A container runtime makes an empty directory where a file that it mounts is missing.
  [ ! -d "$KR_ARG_PATH" ] || rmdir "$KR_ARG_PATH" 2>/dev/null ||
    kr_refuse not_a_file "$KR_ARG_PATH is a directory that is not empty"
  kr_backup "$KR_ARG_PATH"
  kr_put "$KR_ARG_PATH" "$KR_ARG_MODE" "$KR_ARG_OWNER" <"$KR_ARG_STAGED" || exit 4
  rm -f "$KR_ARG_STAGED"
  kr_reload_for "$KR_ARG_PATH" # in this script: no later run would see that it is still due
  kr_did "copied $KR_ARG_PATH from $KR_ARG_PEER"
}

"kr_file_$KR_ARG_DO"
