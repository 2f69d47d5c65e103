# shellcheck shell=sh
# Sets KR_ARG_KEY to KR_ARG_VALUE in KR_ARG_PATH, the kubelet's configuration. The kubelet is stopped for it, so that a
# run cut short leaves it down (and found). KR_ARG_HEALTHZ: it is started here; without it, a later step does.
# Writes only: the kubelet's own configuration.
# Requires: healthz key path value
if grep -q "^$KR_ARG_KEY: *$KR_ARG_VALUE *\$" "$KR_ARG_PATH"; then
  kr_note "$KR_ARG_KEY is already $KR_ARG_VALUE in $KR_ARG_PATH"
else
  kr_backup "$KR_ARG_PATH"
  kr_mode=$(stat -L -c %a "$KR_ARG_PATH")
  awk -v key="$KR_ARG_KEY:" -v value="$KR_ARG_VALUE" '
    index($0, key) == 1 { next }
    { print }
    /^kind:/ { print key, value }' "$KR_ARG_PATH" |
    kr_put_stopped "$KR_ARG_PATH" "$kr_mode" || exit 4
  kr_did "set $KR_ARG_KEY to $KR_ARG_VALUE in $KR_ARG_PATH"
fi
[ -z "$KR_ARG_HEALTHZ" ] || kr_new_kubelet "" "$KR_ARG_HEALTHZ"
