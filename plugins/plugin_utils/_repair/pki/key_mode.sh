# shellcheck shell=sh
# Sets the modes of private keys. A key whose mode has changed since the inspection is left alone.
# KR_ARG_ROWS: inspected mode|new mode|path.
# Requires: rows
kr_key_mode() {
  while IFS='|' read -r kr_was kr_new kr_path; do
    [ -n "$kr_path" ] && [ "$(stat -L -c %a "$kr_path" 2>/dev/null)" = "$kr_was" ] || continue
    chmod "$kr_new" "$kr_path" || kr_fail "the mode of $kr_path could not be changed"
    kr_journal "mode $kr_path $kr_new, was $kr_was"
    kr_did "$kr_path: mode $kr_new (was: $kr_was)"
  done
}

printf '%s\n' "$KR_ARG_ROWS" | kr_key_mode
