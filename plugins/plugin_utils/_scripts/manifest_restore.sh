# shellcheck shell=sh
# Puts a static pod's manifest back: KR_ARG_CONTENT (base64) into KR_ARG_PATH, if there is none that the kubelet
# could read. KR_ARG_SIZE: of the file that was seen there, in bytes. KR_ARG_WAL: of etcd, where its write-ahead log
# must be: without it, the member would start with an empty database.
# Writes only: a manifest that the kubelet cannot read.

if [ -s "$KR_ARG_PATH" ] && [ "$(stat -L -c %s "$KR_ARG_PATH")" != "$KR_ARG_SIZE" ]; then
  kr_note "$KR_ARG_PATH was replaced in the meantime"
else
  if [ -n "$KR_ARG_WAL" ]; then
    kr_limit 10 ls "$KR_ARG_WAL" 2>/dev/null </dev/null | grep -q '\.wal$' ||
      kr_refuse empty_etcd "$KR_ARG_WAL contains no WAL, and etcd would start without its data"
  fi
  [ ! -e "$KR_ARG_PATH" ] || kr_backup "$KR_ARG_PATH"
  mkdir -p "${KR_ARG_PATH%/*}"
  printf %s "$KR_ARG_CONTENT" | base64 -d | kr_put_manifest "$KR_ARG_PATH" 600 root:root || exit 4
  kr_did "recreated $KR_ARG_PATH from $KR_ARG_PEER"
fi
