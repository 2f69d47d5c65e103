# shellcheck shell=sh
# Replaces the kubeconfig KR_ARG_COPY, which only root can write, with KR_ARG_ADMIN, unless it has other clusters.
# Writes only: root's copy of admin.conf.
# Requires: admin copy
if [ "$(grep -cE '^ *(server|client-certificate-data):' "$KR_ARG_COPY")" = 2 ]; then
  kr_backup "$KR_ARG_COPY"
  kr_put "$KR_ARG_COPY" 600 0:0 <"$KR_ARG_ADMIN" || exit 4
  kr_did "replaced $KR_ARG_COPY with $KR_ARG_ADMIN"
else
  kr_to_do "$KR_ARG_COPY has several clusters or users, and keeps the earlier keys: update it from $KR_ARG_ADMIN"
fi
