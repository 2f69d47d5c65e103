# shellcheck shell=sh
# Replaces the CNI file KR_ARG_PATH with KR_ARG_CONTENT, or moves it into the backup if that is empty. With KR_ARG_BACK,
# restores the file. Container runtimes watch the directory, so nothing is restarted.
# Requires: content path
# Optional: back
if [ -n "${KR_ARG_BACK:-}" ]; then
  kr_old=$(kr_kept "$KR_ARG_PATH") || kr_fail "the backup of $KR_ARG_PATH is gone"
  # shellcheck disable=SC2046,SC2094 # mode and owner; the backup is only read
  kr_put "$KR_ARG_PATH" $(stat -L -c '%a %u:%g' "$kr_old") <"$kr_old" || exit 4
  kr_did "restored $KR_ARG_PATH"
else
  [ -f "$KR_ARG_PATH" ] && [ ! -L "$KR_ARG_PATH" ] || kr_refuse changed "$KR_ARG_PATH is gone, or is a link"
  kr_backup "$KR_ARG_PATH"
  if [ -n "$KR_ARG_CONTENT" ]; then
    # shellcheck disable=SC2046 # mode and owner
    printf %s "$KR_ARG_CONTENT" | kr_put "$KR_ARG_PATH" $(stat -c '%a %u:%g' "$KR_ARG_PATH") || exit 4
    kr_did "corrected $KR_ARG_PATH"
  else
    kr_journal "removed $KR_ARG_PATH" # an undo takes a saved copy alone for no change
    rm -f "$KR_ARG_PATH" || kr_fail "$KR_ARG_PATH could not be moved"
    kr_did "moved $KR_ARG_PATH to the saved files"
  fi
fi
