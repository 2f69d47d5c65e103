# shellcheck shell=sh
# Deletes the Node object KR_ARG_NODE, which is kept as a file. KR_ARG_RENEWED: when its kubelet last renewed its lease
# (-: there was no lease); if it has done so since, the machine runs.
# Needs: fence_lib.sh
# Requires: node renewed
kr_admin
kr_still_silent "$KR_ARG_RENEWED"
if kr_absent "/api/v1/nodes/$KR_ARG_NODE"; then
  kr_note "Node $KR_ARG_NODE is already deleted"
else
  kr_delete_seen "/api/v1/nodes/$KR_ARG_NODE" "node-$KR_ARG_NODE.json"
  [ "$KR_CODE" = 200 ] || kr_fail "Node $KR_ARG_NODE could not be deleted: $(kr_answered)"
  kr_did "deleted Node $KR_ARG_NODE, whose pods start elsewhere now; it is kept in $KR_BACKUP/node-$KR_ARG_NODE.json"
fi
